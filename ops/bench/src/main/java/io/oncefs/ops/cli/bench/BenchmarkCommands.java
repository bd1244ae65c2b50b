package io.oncefs.ops.cli.bench;

import io.oncefs.ops.cli.command.CommandProvider;
import java.util.List;

/** Provides the {@code bench} command. */
public final class BenchmarkCommands implements CommandProvider {
  @Override
  public List<Class<?>> commands() {
    return List.of(BenchCommand.class);
  }
}
