package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts sizes and durations on the command line, which are written as in the configuration. */
public final class Quantities {
  private static final String KEY = "value";

  private Quantities() {}

  private static Config holding(String text) {
    return ConfigValueFactory.fromAnyRef(text).atKey(KEY);
  }

  /** Converts a duration. It must have a unit, because a bare number would mean milliseconds. */
  public static final class Age implements ITypeConverter<Duration> {
    private static final Pattern AGE = Pattern.compile("\\d+(\\.\\d+)? ?[a-z]+");

    @Override
    public Duration convert(String text) {
      try {
        if (AGE.matcher(text).matches()) {
          return holding(text).getDuration(KEY);
        }
      } catch (ConfigException malformed) {
        throw notADuration(text);
      }
      throw notADuration(text);
    }

    private static TypeConversionException notADuration(String text) {
      return new TypeConversionException(
          "'" + text + "' is not a duration such as 90s, 30m, 12h or 7d");
    }
  }

  /** Converts a size to bytes. As in coreutils, K and KiB are 1,024, and kB is 1,000. */
  public static final class Bytes implements ITypeConverter<Long> {
    private static final Pattern SIZE = Pattern.compile("\\d+|\\d+(\\.\\d+)? ?[a-zA-Z]+");

    @Override
    public Long convert(String text) {
      try {
        if (SIZE.matcher(text).matches()) {
          return holding(text).getBytes(KEY);
        }
      } catch (ConfigException | IllegalArgumentException malformed) {
        throw notASize(text);
      }
      throw notASize(text);
    }

    private static TypeConversionException notASize(String text) {
      return new TypeConversionException(
          "'" + text + "' is not a size such as 4096, 64K or 1.5GiB");
    }
  }
}
