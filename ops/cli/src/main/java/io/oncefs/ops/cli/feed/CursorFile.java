package io.oncefs.ops.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.core.FeedCursor;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.file.transfer.AtomicLocalFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Keeps the cursor of a watch in a local file. */
final class CursorFile {
  private static final int BYTES_MAX = 256;

  private final Path file;
  private String saved = "";

  CursorFile(Path file) {
    this.file = file;
  }

  /**
   * Returns the cursor, or null if the file is missing or blank. A file with other content is
   * refused, so that it is not overwritten.
   */
  @Nullable String read() throws IOException, CommandFailure {
    if (!Files.exists(file)) {
      return null;
    } else if (!Files.isRegularFile(file)) {
      throw new CommandFailure(ExitCode.USAGE, file + " is not a regular file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(BYTES_MAX), UTF_8).replace("\ufeff", "").strip();
      if (!text.isEmpty() && FeedCursor.parse(text) == null) {
        throw new CommandFailure(ExitCode.USAGE, file + " does not contain the cursor of a watch");
      }
      return text.isEmpty() ? null : text;
    }
  }

  /** Replaces the content atomically and durably, if the cursor has changed. */
  void save(String cursor) throws IOException {
    if (cursor.equals(saved)) {
      return;
    }
    Path target = Files.exists(file) ? file.toRealPath() : file;
    String partName = "." + target.getFileName() + ".part";
    Files.deleteIfExists(target.resolveSibling(partName));
    try (AtomicLocalFile next = AtomicLocalFile.begin(target, partName, 0)) {
      next.out().write((cursor + "\n").getBytes(UTF_8));
      next.replace();
    }
    saved = cursor;
  }
}
