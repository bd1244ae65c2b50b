package io.oncefs.ops.cli.file.namespace;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts the value of {@code touch --date}. A time without an offset is local, as for touch(1).
 */
final class TimeConverter implements ITypeConverter<Instant> {
  @Override
  public Instant convert(String text) {
    String iso = text.replaceFirst(" ", "T").replace(" ", "");
    try {
      if (text.startsWith("@")) {
        return Instant.ofEpochMilli(Math.multiplyExact(Long.parseLong(text.substring(1)), 1_000));
      }
      TemporalAccessor time =
          DateTimeFormatter.ISO_DATE_TIME.parseBest(
              iso.contains("T")
                  ? iso.replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2")
                  : iso + "T00:00",
              Instant::from,
              LocalDateTime::from);
      Instant instant =
          time instanceof LocalDateTime local
              ? local.atZone(ZoneId.systemDefault()).toInstant()
              : Instant.from(time);
      return Instant.ofEpochMilli(instant.toEpochMilli());
    } catch (DateTimeException | NumberFormatException | ArithmeticException malformed) {
      throw new TypeConversionException(
          "'" + text + "' is not a time such as 2027-01-31, 2027-01-31T12:00:00Z or @1801396800");
    }
  }
}
