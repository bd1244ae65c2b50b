package io.oncefs.ops.cli;

import io.oncefs.ops.cli.admin.BalanceCommand;
import io.oncefs.ops.cli.admin.ClusterCommand;
import io.oncefs.ops.cli.admin.RaftCommand;
import io.oncefs.ops.cli.admin.ServerCommand;
import io.oncefs.ops.cli.admin.WriterCommand;
import io.oncefs.ops.cli.bootstrap.AddChunkserverCommand;
import io.oncefs.ops.cli.bootstrap.BootstrapCommand;
import io.oncefs.ops.cli.bootstrap.MetadataCommand;
import io.oncefs.ops.cli.bootstrap.ReplaceMasterCommand;
import io.oncefs.ops.cli.bootstrap.RollingRestartCommand;
import io.oncefs.ops.cli.bootstrap.StopCommand;
import io.oncefs.ops.cli.chunk.ChunkCommand;
import io.oncefs.ops.cli.chunk.FsckCommand;
import io.oncefs.ops.cli.command.CommandProvider;
import io.oncefs.ops.cli.config.ConfigCommand;
import io.oncefs.ops.cli.daemon.ChunkserverCommand;
import io.oncefs.ops.cli.daemon.FormatCommand;
import io.oncefs.ops.cli.daemon.MasterCommand;
import io.oncefs.ops.cli.file.AppendCommand;
import io.oncefs.ops.cli.file.CatCommand;
import io.oncefs.ops.cli.file.ChecksumCommand;
import io.oncefs.ops.cli.file.GetCommand;
import io.oncefs.ops.cli.file.HeadCommand;
import io.oncefs.ops.cli.file.ListCommand;
import io.oncefs.ops.cli.file.MakeDirectoryCommand;
import io.oncefs.ops.cli.file.MoveCommand;
import io.oncefs.ops.cli.file.PutCommand;
import io.oncefs.ops.cli.file.RemoveCommand;
import io.oncefs.ops.cli.file.StatCommand;
import io.oncefs.ops.cli.file.TailCommand;
import io.oncefs.ops.cli.file.TouchCommand;
import io.oncefs.ops.cli.file.TrashCommand;
import io.oncefs.ops.cli.file.TruncateCommand;
import io.oncefs.ops.cli.file.UndeleteCommand;
import io.oncefs.ops.cli.file.UsageCommand;
import io.oncefs.ops.cli.quickstart.QuickstartCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The commands there are, in the order in which the help lists them. */
final class Commands {
  private static final List<Class<?>> BUILT_IN =
      List.of(
          ListCommand.class,
          StatCommand.class,
          CatCommand.class,
          HeadCommand.class,
          TailCommand.class,
          PutCommand.class,
          GetCommand.class,
          AppendCommand.class,
          MakeDirectoryCommand.class,
          MoveCommand.class,
          RemoveCommand.class,
          UndeleteCommand.class,
          TrashCommand.class,
          UsageCommand.class,
          ChecksumCommand.class,
          TouchCommand.class,
          TruncateCommand.class,
          QuickstartCommand.class,
          FormatCommand.class,
          MasterCommand.class,
          ChunkserverCommand.class,
          BootstrapCommand.class,
          AddChunkserverCommand.class,
          ReplaceMasterCommand.class,
          RollingRestartCommand.class,
          MetadataCommand.class,
          StopCommand.class,
          RaftCommand.class,
          ClusterCommand.class,
          ServerCommand.class,
          BalanceCommand.class,
          ChunkCommand.class,
          FsckCommand.class,
          WriterCommand.class,
          ConfigCommand.class,
          CdsTraining.class,
          Completion.class,
          Version.class,
          HelpCommand.class);

  /** These tell about the others. */
  private static final Set<Class<?>> NEED_ALL = Set.of(Completion.class, HelpCommand.class);

  private Commands() {}

  /**
   * Those that a line of arguments needs to be understood: the one it names, else all. To read the
   * options of all takes picocli longer than most commands take for their work.
   */
  static List<Class<?>> in(String... arguments) {
    return named(BUILT_IN, arguments)
        .orElseGet(
            () -> {
              List<Class<?>> all = all();
              return named(all, arguments).orElse(all);
            });
  }

  private static Optional<List<Class<?>>> named(List<Class<?>> commands, String... arguments) {
    return commands.stream()
        .filter(each -> arguments.length > 0 && name(each).equals(arguments[0]))
        .filter(each -> !NEED_ALL.contains(each))
        .findFirst()
        .map(List::of);
  }

  /** The built-in commands, then those of every {@link CommandProvider} on the class path. */
  static List<Class<?>> all() {
    List<Class<?>> all = new ArrayList<>(BUILT_IN);
    ServiceLoader.load(CommandProvider.class).forEach(each -> all.addAll(each.commands()));
    return all;
  }

  private static String name(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }
}
