package io.oncefs.ops.cli.file.follow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;

/** A way to reach a log through symbolic links, which can be pointed at another file. */
final class LogLink {

  enum Kind {
    NONE,
    ABSOLUTE,
    RELATIVE,
    CHAIN,
    DIRECTORY
  }

  /** The path to follow. */
  final Path path;

  private final Kind kind;

  /**
   * @param link where the first link is created; its directory must not exist for {@code DIRECTORY}
   */
  LogLink(Kind kind, Path link, Path file, long millis) throws IOException {
    this.kind = kind;
    this.path =
        kind == Kind.NONE
            ? file
            : kind == Kind.DIRECTORY ? link.resolveSibling(file.getFileName()) : link;
    if (kind == Kind.CHAIN) {
      link(path, middle(), millis);
    }
    pointAt(file, millis);
  }

  private Path middle() {
    return path.getParent().resolveSibling(".middle").resolve("to-" + path.getFileName());
  }

  void pointAt(Path file, long millis) throws IOException {
    switch (kind) {
      case NONE -> {}
      case ABSOLUTE -> link(path, file, millis);
      case RELATIVE -> link(path, path.getParent().relativize(file), millis);
      case CHAIN -> link(middle(), middle().getParent().relativize(file), millis);
      case DIRECTORY -> link(path.getParent(), file.getParent(), millis);
    }
  }

  private static void link(Path link, Path target, long millis) throws IOException {
    Files.createDirectories(link.getParent());
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, target);
    Files.getFileAttributeView(link, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(FileTime.fromMillis(millis), null, null);
  }
}
