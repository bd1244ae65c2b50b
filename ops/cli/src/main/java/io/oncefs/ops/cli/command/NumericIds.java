package io.oncefs.ops.cli.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts ids, which tables print as numbers, and messages with a prefix such as "chunk-". */
public final class NumericIds {
  private NumericIds() {}

  /** Converts {@code 12} or {@code chunk-12}. */
  public static final class OfChunk implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return parse("chunk", text);
    }
  }

  /** Converts {@code 12} or {@code file-12}. */
  public static final class OfFile implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return parse("file", text);
    }
  }

  private static long parse(String kind, String text) {
    try {
      return Long.parseLong(text.replaceFirst("^" + kind + "-", ""));
    } catch (NumberFormatException malformed) {
      throw new TypeConversionException("'" + text + "' is not the id of a " + kind);
    }
  }
}
