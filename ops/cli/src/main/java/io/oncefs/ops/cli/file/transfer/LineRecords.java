package io.oncefs.ops.cli.file.transfer;

import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Splits a stream into lines of raw bytes, each including its newline. */
public final class LineRecords {
  private final InputStream in;
  private final boolean requireNewline;
  private long number;

  /**
   * @param requireNewline whether to reject an unterminated last line, which may be incomplete
   */
  public LineRecords(InputStream in, boolean requireNewline) {
    this.in = new BufferedInputStream(in, 1 << 16);
    this.requireNewline = requireNewline;
  }

  /**
   * Returns the next line with its newline, or null at the end. The last line may have no newline.
   */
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
    if (requireNewline && line.size() > 0) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "line " + number + " has no newline yet: not appended",
          "repeat this command when the line is complete");
    }
    return line.size() == 0 ? null : line.toByteArray();
  }
}
