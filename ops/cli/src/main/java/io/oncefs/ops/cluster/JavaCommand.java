package io.oncefs.ops.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How a server is started as a process of its own: by the launcher, or by the Java of this one. */
public final class JavaCommand {
  /** The launcher that has started this process names itself there. */
  private static final String LAUNCHER = "ONCEFS_LAUNCHER";

  /** Flags for the Java VM besides those chosen here, as the launcher takes them too. */
  private static final String MORE = "ONCEFS_JAVA_OPTS";

  /**
   * What tells a command which cluster it is for. A server has that from the file of its own
   * cluster, over which the environment would win: its masters would count other voters than those
   * they were made with, and two of them could lead.
   */
  private static final Set<String> CLUSTER = Set.of("ONCEFS_CLUSTER", "ONCEFS_MASTERS");

  private static final String POOL = "-Djava.util.concurrent.ForkJoinPool.common.parallelism=";

  private static final String MAIN = "io.oncefs.ops.cli.Main";

  /** Netty, and the copy of it in Ratis, would take a stack trace for every 128th buffer. */
  private static final List<String> NO_LEAK_DETECTION =
      List.of(
          "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled",
          "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled");

  private JavaCommand() {}

  /**
   * By the launcher that started this process; if none did, as {@link #sameClassPath}.
   *
   * @param flags for the Java VM; {@code ONCEFS_JAVA_OPTS} wins over them
   */
  public static List<String> installed(String flags, List<String> arguments) {
    String all = together(flags, System.getenv(MORE));
    if (!isInstalled()) {
      return sameClassPath("320m", all, arguments);
    }
    List<String> command =
        new ArrayList<>(List.of("env", MORE + "=" + all, System.getenv(LAUNCHER)));
    command.addAll(arguments);
    return command;
  }

  /** Whether a launcher has started this process; none has in tests. */
  public static boolean isInstalled() {
    return !System.getenv().getOrDefault(LAUNCHER, "").isEmpty();
  }

  /** The winners come last. Two collectors would be an error to the VM: only theirs is left. */
  static String together(String flags, @Nullable String winners) {
    List<String> all = new ArrayList<>(parts(flags));
    List<String> last = parts(winners);
    if (last.stream().anyMatch(JavaCommand::isCollector)) {
      all.removeIf(JavaCommand::isCollector);
    }
    all.addAll(last);
    return String.join(" ", all);
  }

  /** Leaves in a server's environment nothing that would make it one of another cluster. */
  public static void clear(Map<String, String> environment) {
    environment.keySet().removeAll(CLUSTER);
  }

  private static List<String> parts(@Nullable String flags) {
    return flags == null || flags.isBlank() ? List.of() : List.of(flags.strip().split("\\s+"));
  }

  private static boolean isCollector(String flag) {
    return flag.matches("-XX:\\+Use\\w+GC");
  }

  /**
   * With the classes of this very process; {@code ONCEFS_JAVA_OPTS} wins over what is chosen here.
   *
   * @param heap as {@code -Xmx} takes it
   */
  public static List<String> sameClassPath(String heap, List<String> arguments) {
    return sameClassPath(heap, System.getenv(MORE), arguments);
  }

  private static List<String> sameClassPath(
      String heap, @Nullable String flags, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + heap);
    command.add("-XX:MaxDirectMemorySize=256m");
    List<String> more = parts(flags);
    if (more.stream().noneMatch(JavaCommand::isCollector)) {
      command.add("-XX:+UseSerialGC");
    }
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    // On two processors every task of a future without an executor would be a thread of its own.
    command.add(POOL + Math.max(2, Runtime.getRuntime().availableProcessors() - 1));
    command.addAll(NO_LEAK_DETECTION);
    command.add("-Dfile.encoding=UTF-8");
    command.add("-Djava.library.path=" + System.getProperty("java.library.path"));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.addAll(more);
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }
}
