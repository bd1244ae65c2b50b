package io.oncefs.interop.streams;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.interop.cluster.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Debian's syslog-ng in the foreground. It follows one file, and keeps all its state beside it. */
final class SyslogNg implements AutoCloseable {
  private static final Path UNPACKED =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "oncefs/syslog-ng/usr");

  private final Path input;
  private final Path log;
  private final Process process;

  /** Starts it with a configuration that uses the source {@code s_src}. */
  SyslogNg(Path directory, String configuration) throws IOException {
    assertTrue(Files.isDirectory(UNPACKED), "syslog-ng is not in " + UNPACKED + "; see .ci/full");
    Path libraries = UNPACKED.resolve("lib/syslog-ng");
    Path modules;
    try (Stream<Path> files = Files.walk(libraries)) {
      modules =
          files.filter(each -> each.endsWith("libhttp.so")).findAny().orElseThrow().getParent();
    }
    input = Files.createFile(directory.resolve("input"));
    log = directory.resolve("log");
    Path file =
        Files.writeString(
            directory.resolve("conf"),
            "@version: 3.38\noptions { use-dns(no); };\nsource s_src { file(\""
                + input
                + "\" flags(no-parse) follow-freq(0.1)); };\n"
                + configuration);
    ProcessBuilder builder =
        new ProcessBuilder(
            UNPACKED.resolve("sbin/syslog-ng").toString(),
            "--foreground",
            "--stderr",
            "--no-caps",
            "--module-path=" + modules,
            "--cfgfile=" + file,
            "--persist-file=" + directory.resolve("persist"),
            "--pidfile=" + directory.resolve("pid"),
            "--control=" + directory.resolve("control"));
    builder.environment().clear();
    builder.environment().put("LD_LIBRARY_PATH", libraries.toString());
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  void send(List<String> messages) throws IOException {
    Files.write(input, messages, StandardOpenOption.APPEND);
  }

  /** Returns the end of its own log, and fails if it has stopped. */
  String log() throws IOException {
    String text = Processes.end(log);
    assertTrue(process.isAlive(), text);
    return text;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
