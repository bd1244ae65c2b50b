package io.oncefs.common.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Respells the unit of a duration or size as HOCON requires, so that units ignore case. */
final class Units {
  private static final Pattern QUANTITY = Pattern.compile("(.*?)[\\s\\h]*(\\p{L}+)");

  private static final Pattern TERM =
      Pattern.compile("\\G[\\s\\h]*(\\d{1,9}(?:\\.\\d{1,9})?[\\s\\h]*\\p{L}+)");

  private static final BigDecimal DAYS_PER_WEEK = BigDecimal.valueOf(7);
  private static final BigDecimal DAYS_PER_YEAR = BigDecimal.valueOf(365);

  private Units() {}

  static String duration(String text) {
    List<String> terms = TERM.matcher(text.strip()).results().map(MatchResult::group).toList();
    if (terms.size() < 2 || !String.join("", terms).equals(text.strip())) {
      return term(text);
    }
    try {
      return terms.stream()
              .map(each -> ConfigValueFactory.fromAnyRef(term(each)).atKey("v").getDuration("v"))
              .reduce(Duration.ZERO, Duration::plus)
              .toMillis()
          + "ms";
    } catch (ConfigException unknownUnit) {
      return text.strip();
    }
  }

  /** Respells a duration that has one unit. */
  private static String term(String text) {
    Matcher parts = QUANTITY.matcher(text.strip());
    if (!parts.matches()) {
      return text.strip();
    }
    if (parts.group(2).equals("M")) {
      // "M" could mean months, so the text is left unchanged and HOCON refuses it.
      return text.strip();
    }
    String unit = parts.group(2).toLowerCase(Locale.ROOT);
    if (unit.matches("w|weeks?|y|yrs?|years?")
        && parts.group(1).matches("\\d{1,9}(\\.\\d{1,9})?")) {
      return new BigDecimal(parts.group(1))
              .multiply(unit.startsWith("w") ? DAYS_PER_WEEK : DAYS_PER_YEAR)
              .toPlainString()
          + "d";
    }
    return parts.group(1)
        + switch (unit) {
          case "msec", "msecs" -> "ms";
          case "sec", "secs" -> "s";
          case "min", "mins" -> "m";
          case "hr", "hrs" -> "h";
          default -> unit;
        };
  }

  /** As in HOCON, {@code MB} is a power of ten, and {@code M} and {@code MiB} a power of two. */
  static String size(String text) {
    Matcher parts = QUANTITY.matcher(text.strip());
    if (!parts.matches()) {
      return text.strip();
    }
    String unit = parts.group(2).toLowerCase(Locale.ROOT);
    if (unit.matches("[mgtpe]b|[kmgtpe]ib?")) {
      unit = unit.toUpperCase(Locale.ROOT).replace('I', 'i');
    }
    return parts.group(1) + (unit.equals("kb") ? "kB" : unit);
  }
}
