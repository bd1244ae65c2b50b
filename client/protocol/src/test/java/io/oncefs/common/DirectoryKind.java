package io.oncefs.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The forms in which operators provide an empty data directory. */
public enum DirectoryKind {
  /** Its {@code lost+found} has an entry that not even root can open or copy. */
  MOUNT_POINT,
  RELATIVE,
  SYMBOLIC_LINK,
  /** A path that ends in a dot. */
  DOT;

  /** Creates one below the parent and returns the path that the operator would type. */
  public Path create(Path parent, String name) throws IOException {
    Path real = Files.createDirectories(parent.resolve(name + "-disk").resolve("data"));
    return switch (this) {
      case MOUNT_POINT -> {
        Path lost = Files.createDirectory(real.resolve("lost+found"));
        Files.createSymbolicLink(lost.resolve("#12"), Path.of("missing"));
        yield real;
      }
      case RELATIVE -> Path.of("").toRealPath().relativize(real.toRealPath());
      case SYMBOLIC_LINK -> Files.createSymbolicLink(parent.resolve(name), parent.relativize(real));
      case DOT -> real.resolve(".");
    };
  }
}
