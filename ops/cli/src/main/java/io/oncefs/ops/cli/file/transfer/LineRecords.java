package io.oncefs.ops.cli.file.transfer;

import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Takes lines off a stream as they are: bytes up to and with the line feed. */
public final class LineRecords {
  private final InputStream in;
  private final boolean onlyWhole;
  private long number;

  /**
   * @param onlyWhole refuse a last line without a line feed: more of it may come, and the record it
   *     became would never be the line
   */
  public LineRecords(InputStream in, boolean onlyWhole) {
    this.in = new BufferedInputStream(in, 1 << 16);
    this.onlyWhole = onlyWhole;
  }

  /** The next line with its end, or null; the last one may have none. */
  public byte @Nullable [] next() throws IOException, CommandFailure {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    number++;
    for (int each = in.read(); each >= 0; each = in.read()) {
      line.write(each);
      if (each == '\n') {
        return line.toByteArray();
      }
      if (line.size() > Limits.RECORD_BYTES_MAX) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "line "
                + number
                + " is longer than "
                + Limits.RECORD_BYTES_MAX
                + " bytes, the limit of one append",
            "to copy a whole file, see oncefs put --help");
      }
    }
    if (onlyWhole && line.size() > 0) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "line " + number + " has no newline yet: not appended",
          "repeat this command when the line is complete");
    }
    return line.size() == 0 ? null : line.toByteArray();
  }
}
