package io.oncefs.ops.cli.command;

import picocli.CommandLine.Option;

/**
 * The option {@code --human-readable}. Its short form is {@code -H}, because {@code -h} is help.
 */
public final class SizeOptions {
  @Option(
      names = {"-H", "--human-readable"},
      description = "Print sizes such as 1.5K and 64M. JSON always has exact numbers.")
  private boolean human;

  /** Returns the cell for a number of bytes. */
  public Object cell(long bytes, OutputOptions options) {
    return human && !options.wantsJson() ? new HumanSize(bytes) : Long.valueOf(bytes);
  }
}
