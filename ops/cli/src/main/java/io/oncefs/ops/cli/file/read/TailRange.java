package io.oncefs.ops.cli.file.read;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Describes how much of a file {@code tail} prints, in lines or bytes.
 *
 * @param fromStart whether the number is a starting position, counted from 1, rather than a
 *     distance from the end
 */
record TailRange(long number, boolean fromStart) {

  static TailRange last(long number) {
    return new TailRange(number, false);
  }

  /** Returns the number of lines or bytes to skip. Applies only if {@link #fromStart} is true. */
  long skipCount() {
    return Math.max(0, number - 1);
  }

  @Override
  public String toString() {
    return (fromStart ? "+" : "") + number;
  }

  /** Parses the two notations of tail(1), N and +N. */
  static final class Converter implements ITypeConverter<TailRange> {
    @Override
    public TailRange convert(String text) {
      try {
        return new TailRange(Long.parseLong(text), text.startsWith("+"));
      } catch (NumberFormatException malformed) {
        throw new TypeConversionException("'" + text + "' is not N or +N");
      }
    }
  }
}
