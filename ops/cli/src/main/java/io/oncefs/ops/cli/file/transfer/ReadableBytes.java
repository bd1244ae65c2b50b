package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FileInfo;

/** Counts the bytes of a file that can be read. */
public final class ReadableBytes {
  private ReadableBytes() {}

  /** Returns the length without the trimmed head. */
  public static long of(FileInfo file) {
    return file.length() - file.firstOffset();
  }

  /** Returns a warning that a download lacks the file's head; empty if the file is not trimmed. */
  public static String trimWarning(FileInfo file) {
    return file.firstOffset() == 0
        ? ""
        : "warning: "
            + file.path()
            + " is trimmed, so its copy begins at offset "
            + file.firstOffset();
  }
}
