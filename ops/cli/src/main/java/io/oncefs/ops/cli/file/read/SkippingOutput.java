package io.oncefs.ops.cli.file.read;

import java.io.IOException;
import java.io.OutputStream;

/** Drops a number of bytes and then a number of lines, and forwards the rest. */
final class SkippingOutput extends OutputStream {
  private final OutputStream out;
  private long bytes;
  private long lines;

  SkippingOutput(OutputStream out, long bytes, long lines) {
    this.out = out;
    this.bytes = bytes;
    this.lines = lines;
  }

  @Override
  public void write(int each) throws IOException {
    write(new byte[] {(byte) each}, 0, 1);
  }

  @Override
  public void write(byte[] buffer, int from, int length) throws IOException {
    int end = from + length;
    int skipped = (int) Math.min(bytes, length);
    bytes -= skipped;
    int next = from + skipped;
    while (lines > 0 && next < end) {
      if (buffer[next++] == '\n') {
        lines--;
      }
    }
    if (next < end) {
      out.write(buffer, next, end - next);
    }
  }
}
