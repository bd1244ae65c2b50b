package io.oncefs.ops.cli.command;

import io.oncefs.ops.cli.command.Output.Format;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/**
 * Prints rows of numbers as they are produced, for results that may not fit in memory. JSON has one
 * object per line, so the output of a command that fails is still readable. A table has columns of
 * a fixed width.
 */
public final class RowPrinter implements AutoCloseable {
  private static final int WIDTH = 14;

  private final Format format;
  private final PrintWriter out;
  private final List<String> columns;
  private boolean started;

  RowPrinter(Format format, PrintWriter out, List<String> columns) {
    this.format = format;
    this.out = out;
    this.columns = columns;
  }

  private void heading() {
    if (!started) {
      columns.forEach(each -> out.print(padded(Grid.heading(each))));
      out.println();
    }
  }

  /** Prints one row with as many cells as there are columns. */
  public void row(Object... cells) {
    switch (format) {
      case table -> {
        heading();
        for (Object each : cells) {
          out.print(padded(each.toString()));
        }
        out.println();
      }
      case plain ->
          out.println(String.join("\t", List.of(cells).stream().map(Object::toString).toList()));
      case json -> out.println(Json.line(columns, cells));
    }
    started = true;
  }

  /** Fails if a row could not be written. The printing methods never throw. */
  public void requireWritten() throws IOException {
    StandardOutput.requireWritten(out);
  }

  public void flush() {
    out.flush();
  }

  @Override
  public void close() {
    flush();
  }

  private static String padded(String text) {
    return " ".repeat(Math.max(1, WIDTH - text.length())) + text;
  }
}
