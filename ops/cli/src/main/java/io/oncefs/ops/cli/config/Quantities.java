package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.oncefs.common.config.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts sizes and durations on the command line, which are written as in the configuration. */
public final class Quantities {
  private static final String KEY = "value";
  private static final Pattern WITH_UNIT = Pattern.compile("\\d+(\\.\\d+)? ?[a-zA-Z]+");

  private static final Pattern WITH_UNITS =
      Pattern.compile("(?:\\d++(?:\\.\\d++)? ?[a-zA-Z]++ ?){1,6}");

  private Quantities() {}

  /**
   * Applies a rule of the configuration to the text.
   *
   * @throws IllegalArgumentException if the rule refuses it
   */
  private static Config check(Rule rule, String text) {
    ConfigValue value = ConfigValueFactory.fromAnyRef(text);
    return rule.check(value, value, warning -> {}).atKey(KEY);
  }

  /** Formats a duration as {@link Age} accepts it, with the largest unit that is exact. */
  public static String format(Duration duration) {
    long millis = duration.toMillis();
    for (TimeUnit unit :
        List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES, TimeUnit.SECONDS)) {
      if (millis % unit.toMillis(1) == 0) {
        return millis / unit.toMillis(1) + unit.name().substring(0, 1).toLowerCase(Locale.ROOT);
      }
    }
    return millis + "ms";
  }

  /** Converts a duration. It must have a unit, because a bare number would mean milliseconds. */
  public static final class Age implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        if (WITH_UNITS.matcher(text).matches()) {
          return check(Rule.duration(0), text).getDuration(KEY);
        }
      } catch (IllegalArgumentException malformed) {
        throw notADuration(text);
      }
      throw notADuration(text);
    }

    private static TypeConversionException notADuration(String text) {
      return new TypeConversionException(
          "'" + text + "' is not a duration such as 90s, 30m, 1d12h, 1w or 1y");
    }
  }

  /** Converts a number of seconds, or a duration with a unit. */
  public static final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, TimeUnit.SECONDS);
    }
  }

  /** Converts a number of minutes, or a duration with a unit. */
  public static final class Minutes implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, TimeUnit.MINUTES);
    }
  }

  private static int count(String text, TimeUnit unit) {
    if (text.matches("[-+]?\\d+")) {
      return Integer.parseInt(text);
    }
    long millis = new Age().convert(text).toMillis();
    long count = (millis + unit.toMillis(1) - 1) / unit.toMillis(1);
    return (int) Math.min(Integer.MAX_VALUE, count);
  }

  /** Converts a size to bytes. As in coreutils, K and KiB are 1,024, and kB is 1,000. */
  public static final class Bytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        if (text.matches("\\d+") || WITH_UNIT.matcher(text).matches()) {
          return check(Rule.size(0, Long.MAX_VALUE), text).getBytes(KEY);
        }
      } catch (IllegalArgumentException malformed) {
        throw notASize(text);
      }
      throw notASize(text);
    }

    private static TypeConversionException notASize(String text) {
      return new TypeConversionException(
          "'" + text + "' is not a size such as 4096, 64K or 1.5GiB");
    }
  }

  /** Parses bytes per second, such as {@code 50M} or {@code 50MB/s}. */
  public static final class Rate implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.contains("/")) {
        return new Bytes().convert(text);
      }
      try {
        return check(Rule.rate(0), text).getBytes(KEY);
      } catch (IllegalArgumentException malformed) {
        throw new TypeConversionException(
            "'" + text + "' is not a rate in bytes, such as 50M or 50MB/s");
      }
    }
  }
}
