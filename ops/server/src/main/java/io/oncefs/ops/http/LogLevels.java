package io.oncefs.ops.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.oncefs.common.Checks;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/** Shows and changes the log levels of this process. */
public final class LogLevels {
  /** The levels, most verbose first. */
  public static final List<String> NAMES =
      List.of("trace", "debug", "info", "warn", "error", "off");

  private static final String INHERIT = "inherit";

  private LogLevels() {}

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }

  /** Lists the loggers that have a level of their own. */
  public static HttpResponse list() {
    Map<String, String> levels = new TreeMap<>();
    for (Logger each : context().getLoggerList()) {
      if (each.getLevel() != null) {
        levels.put(each.getName(), each.getLevel().toString().toLowerCase(Locale.ROOT));
      }
    }
    return HttpResponse.json(200, levels);
  }

  /** Sets the level of the logger, and lists the levels. */
  public static HttpResponse set(Map<String, String> query) {
    String name = query.getOrDefault("logger", "");
    String level = query.getOrDefault("level", "").toLowerCase(Locale.ROOT);
    boolean root = name.equalsIgnoreCase(Logger.ROOT_LOGGER_NAME);
    // Logback never frees a logger, so a misspelled name must not create one.
    Logger logger = context().exists(root ? Logger.ROOT_LOGGER_NAME : name);
    if (logger == null) {
      throw new IllegalArgumentException(
          "this server has no logger '" + name + "'; name root, or a package such as io.oncefs");
    }
    boolean inherits = level.equals(INHERIT) && !root;
    Checks.argument(
        inherits || NAMES.contains(level),
        "the level must be one of %s%s",
        String.join(", ", NAMES),
        root ? "" : ", " + INHERIT);
    logger.setLevel(inherits ? null : Level.toLevel(level));
    return list();
  }
}
