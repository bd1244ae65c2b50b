package io.oncefs.ops.cli.tier;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** Reads the name of a tier, or of an erasure code, which may be spelled as in HDFS. */
final class TierName implements ITypeConverter<String> {
  private static final Pattern CODE = Pattern.compile("RS-?(\\d+)[-+](\\d+)(-1024[kK])?");

  /** A name in lower case stays as it is, because a tier in a bucket may have it. */
  @Override
  public String convert(String text) {
    Matcher code = CODE.matcher(text);
    return code.matches() ? code.group(1) + "+" + code.group(2) : text;
  }

  /** Reads a name that can only be a code. */
  static final class OfCode implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return new TierName().convert(text.toUpperCase(Locale.ROOT));
    }
  }
}
