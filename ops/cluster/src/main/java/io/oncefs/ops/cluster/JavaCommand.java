package io.oncefs.ops.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command that starts a server process, with the launcher or with this process's JVM.
 */
public final class JavaCommand {
  /** The launcher that started this process puts its own path in this variable. */
  private static final String LAUNCHER = "ONCEFS_LAUNCHER";

  /** The variable for additional JVM flags, which the launcher reads too. */
  private static final String JAVA_OPTS = "ONCEFS_JAVA_OPTS";

  /**
   * The variables that select a command's cluster. In a server they would override its
   * configuration file. Its masters could then disagree about the voters, and elect two leaders.
   */
  private static final Set<String> CLUSTER_VARIABLES = Set.of("ONCEFS_CLUSTER", "ONCEFS_MASTERS");

  private static final String POOL = "-Djava.util.concurrent.ForkJoinPool.common.parallelism=";

  static final String MAIN = "io.oncefs.ops.cli.Main";

  /** Netty, and the copy of it in Ratis, would take a stack trace for every 128th buffer. */
  private static final List<String> NO_LEAK_DETECTION =
      List.of(
          "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled",
          "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled");

  /** The launcher has the same flags, and explains them. */
  private static final List<String> RUNTIME =
      List.of(
          "-XX:+UseCompactObjectHeaders",
          "-XX:-UseBASE64Intrinsics",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private JavaCommand() {}

  /**
   * Uses the launcher that started this process, or else {@link #sameClassPath}.
   *
   * @param flags JVM flags; {@code ONCEFS_JAVA_OPTS} overrides them
   */
  public static List<String> installed(String flags, List<String> arguments) {
    String all = mergeFlags(flags, System.getenv(JAVA_OPTS));
    if (!isInstalled()) {
      return sameClassPath("320m", all, arguments);
    }
    List<String> command =
        new ArrayList<>(List.of("env", JAVA_OPTS + "=" + all, System.getenv(LAUNCHER)));
    command.addAll(arguments);
    return command;
  }

  /** Returns whether a launcher started this process, which is false in tests. */
  public static boolean isInstalled() {
    return !System.getenv().getOrDefault(LAUNCHER, "").isEmpty();
  }

  /**
   * Appends the overrides to the flags. If both select a garbage collector, only the override
   * stays, because the JVM rejects two.
   */
  static String mergeFlags(String flags, @Nullable String overrides) {
    List<String> all = new ArrayList<>(splitFlags(flags));
    List<String> last = splitFlags(overrides);
    if (last.stream().anyMatch(JavaCommand::isCollector)) {
      all.removeIf(JavaCommand::isCollector);
    }
    all.addAll(last);
    return String.join(" ", all);
  }

  /** Removes the variables that would make a server join another cluster. */
  public static void removeClusterVariables(Map<String, String> environment) {
    environment.keySet().removeAll(CLUSTER_VARIABLES);
  }

  private static List<String> splitFlags(@Nullable String flags) {
    return flags == null || flags.isBlank() ? List.of() : List.of(flags.strip().split("\\s+"));
  }

  private static boolean isCollector(String flag) {
    return flag.matches("-XX:\\+Use\\w+GC");
  }

  /**
   * Uses the JVM and class path of this process. {@code ONCEFS_JAVA_OPTS} overrides the flags.
   *
   * @param heap the value of {@code -Xmx}
   */
  public static List<String> sameClassPath(String heap, List<String> arguments) {
    return sameClassPath(heap, System.getenv(JAVA_OPTS), arguments);
  }

  private static List<String> sameClassPath(
      String heap, @Nullable String flags, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + heap);
    command.add("-XX:MaxDirectMemorySize=256m");
    List<String> extra = splitFlags(flags);
    if (extra.stream().noneMatch(JavaCommand::isCollector)) {
      command.add("-XX:+UseSerialGC");
    }
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    command.addAll(RUNTIME);
    command.add(POOL + Math.max(2, Runtime.getRuntime().availableProcessors() - 1));
    command.addAll(NO_LEAK_DETECTION);
    command.add("-Djava.library.path=" + System.getProperty("java.library.path"));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.addAll(extra);
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }
}
