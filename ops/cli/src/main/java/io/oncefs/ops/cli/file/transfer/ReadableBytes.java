package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FileInfo;

/** Counts the bytes of a file that can be read. */
public final class ReadableBytes {
  private ReadableBytes() {}

  /** Returns the length without the trimmed head. */
  public static long of(FileInfo file) {
    return file.length() - file.firstOffset();
  }
}
