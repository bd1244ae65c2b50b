package io.oncefs.ops.daemon;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.pattern.CompositeConverter;
import io.oncefs.common.Printable;
import java.util.stream.Collectors;

/**
 * Escapes control characters in a log entry. Continuation lines are indented, so that a user's text
 * cannot pass for an entry of its own.
 */
public final class PrintableConverter extends CompositeConverter<ILoggingEvent> {
  @Override
  protected String transform(ILoggingEvent event, String entry) {
    return entry
        .lines()
        .map(line -> Printable.of(line.replace("\t", "  ")))
        .collect(Collectors.joining("\n  ", "", "\n"));
  }
}
