package io.oncefs.ops.cli.command;

import java.util.List;

/**
 * Adds verification or benchmark commands from another jar. The command line finds it with {@link
 * java.util.ServiceLoader}.
 */
public interface CommandProvider {
  /** Classes annotated with picocli's {@code Command}. */
  List<Class<?>> commands();
}
