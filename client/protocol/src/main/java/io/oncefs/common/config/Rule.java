package io.oncefs.common.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The type and the valid range of one setting. */
@FunctionalInterface
public interface Rule {

  /**
   * Checks a value.
   *
   * @param standard the default value of the setting
   * @param warn is called if the value is usable but probably not intended
   * @return the value in a spelling that the getters of {@link Config} accept
   * @throws IllegalArgumentException if the value cannot be used; the message says what is expected
   */
  ConfigValue check(ConfigValue value, ConfigValue standard, Consumer<String> warn);

  /** Any text. */
  static Rule text() {
    return text(any -> {});
  }

  /** Text that is empty or that the parser accepts. */
  static Rule text(Consumer<String> parser) {
    return (value, standard, warn) -> {
      String text = read(value, each -> each.getString("v"), "text");
      if (!text.isEmpty()) {
        parser.accept(text);
      }
      return value;
    };
  }

  /** The name of a rack, or empty text. */
  static Rule rack() {
    return text(name ->
        Checks.argument(
            name.getBytes(StandardCharsets.UTF_8).length <= Limits.NAME_BYTES_MAX,
            "the maximum is %s bytes",
            Limits.NAME_BYTES_MAX));
  }

  /** A local path, or empty text. */
  static Rule path() {
    return path(text -> Path.of(text).getNameCount());
  }

  /** Like {@link #text(Consumer)}, and warns of {@link PathMistakes}. */
  static Rule path(Consumer<String> parser) {
    return (value, standard, warn) -> {
      PathMistakes.in(String.valueOf(value.unwrapped())).forEach(warn);
      return text(parser).check(value, standard, warn);
    };
  }

  /** A list of masters, or text that {@link MasterList} accepts; becomes comma-separated text. */
  static Rule masters() {
    return (value, standard, warn) -> {
      String text =
          read(
              value,
              each ->
                  value.valueType() == ConfigValueType.LIST
                      ? String.join(",", each.getStringList("v"))
                      : each.getString("v"),
              "addresses such as \"host1:9640,host2:9640\"");
      return replace(value, String.join(",", MasterList.parse(text)));
    };
  }

  /** On or off. */
  static Rule flag() {
    return (value, standard, warn) ->
        respell(
            value,
            text -> text.strip().toLowerCase(Locale.ROOT),
            each -> each.getBoolean("v"),
            "on or off");
  }

  /** A whole number; both bounds are included. */
  static Rule number(long min, long max) {
    return (value, standard, warn) -> {
      long number = read(value, each -> each.getLong("v"), "a whole number");
      Checks.argument(number >= min, "the minimum is %s", min);
      Checks.argument(number <= max, "the maximum is %s", max);
      return value;
    };
  }

  /** A number above zero. */
  static Rule positive() {
    return (value, standard, warn) -> {
      double number = read(value, each -> each.getDouble("v"), "a number such as 0.1");
      Checks.argument(number > 0, "it must be greater than 0");
      return value;
    };
  }

  /** A number of bytes; both bounds are included. */
  static Rule size(long min, long max) {
    return (value, standard, warn) -> {
      ConfigValue usable =
          respell(value, Units::size, each -> each.getBytes("v"), "a size such as 64MiB");
      long bytes = usable.atKey("v").getBytes("v");
      Checks.argument(bytes >= min, "the minimum is %s bytes", min);
      Checks.argument(bytes <= max, "the maximum is %s bytes", max);
      if (hasNoUnit(value) && bytes > 0 && bytes < 4096) {
        warn.accept("a number without a unit means bytes; for mebibytes write " + bytes + "MiB");
      }
      return usable;
    };
  }

  /** A duration of at least this many milliseconds. */
  static Rule duration(long minMillis) {
    return (value, standard, warn) -> {
      ConfigValue usable = duration(value);
      Duration duration = usable.atKey("v").getDuration("v");
      Checks.argument(
          duration.compareTo(Duration.ofMillis(minMillis)) >= 0,
          "the minimum is %s ms%s",
          minMillis,
          hasNoUnit(value) ? ", and a number without a unit means milliseconds" : "");
      warnIfMeantAsSeconds(value, duration, standard, warn);
      return usable;
    };
  }

  /** A duration above zero and of at most this many minutes. */
  static Rule timeout(long maxMinutes) {
    return (value, standard, warn) -> {
      ConfigValue usable = duration(value);
      Duration timeout = usable.atKey("v").getDuration("v");
      Checks.argument(timeout.compareTo(Duration.ZERO) > 0, "it must be greater than 0");
      Checks.argument(
          timeout.compareTo(Duration.ofMinutes(maxMinutes)) <= 0,
          "the maximum is %s",
          maxMinutes == 1 ? "1 minute" : maxMinutes + " minutes");
      if (!warnIfMeantAsSeconds(value, timeout, standard, warn) && timeout.toMillis() < 50) {
        warn.accept("this is so short that a healthy cluster may look unavailable");
      }
      return usable;
    };
  }

  private static ConfigValue duration(ConfigValue value) {
    return respell(
        value, Units::duration, each -> each.getDuration("v"), "a duration such as 30s or 500ms");
  }

  /** A bare number is suspect if it is closer to the default when it is read as seconds. */
  private static boolean warnIfMeantAsSeconds(
      ConfigValue value, Duration duration, ConfigValue standard, Consumer<String> warn) {
    boolean suspect =
        hasNoUnit(value)
            && !duration.isZero()
            && duration.toMillis() < standard.atKey("v").getDuration("v").toMillis() / 30;
    if (suspect) {
      warn.accept(
          "a number without a unit means milliseconds; for seconds write "
              + value.unwrapped()
              + "s");
    }
    return suspect;
  }

  private static boolean hasNoUnit(ConfigValue value) {
    return String.valueOf(value.unwrapped()).strip().matches("[0-9.]+");
  }

  /** A value that HOCON accepts as it is keeps its spelling and its meaning. */
  private static ConfigValue respell(
      ConfigValue value, UnaryOperator<String> spelling, Function<Config, ?> getter, String type) {
    try {
      read(value, getter, type);
      return value;
    } catch (IllegalArgumentException unreadable) {
      ConfigValue respelled = replace(value, spelling.apply(String.valueOf(value.unwrapped())));
      read(respelled, getter, type);
      return respelled;
    }
  }

  private static ConfigValue replace(ConfigValue value, String text) {
    return ConfigValueFactory.fromAnyRef(text).withOrigin(value.origin());
  }

  private static <T> T read(ConfigValue value, Function<Config, T> getter, String type) {
    try {
      return getter.apply(value.atKey("v"));
    } catch (ConfigException | IllegalArgumentException unreadable) {
      throw new IllegalArgumentException("expected " + type, unreadable);
    }
  }

  /** Accepts bytes per second: a size, which may end with {@code /s}. */
  static Rule rate(long min) {
    return (value, standard, warn) -> {
      String text = String.valueOf(value.unwrapped()).strip();
      // With a lower-case b, a rate usually counts bits, so that spelling stays invalid.
      String size = text.replaceFirst("(?<![b ]) */ *s(ec)?$", "");
      return size(min, Long.MAX_VALUE)
          .check(size.equals(text) ? value : replace(value, size), standard, warn);
    };
  }
}
