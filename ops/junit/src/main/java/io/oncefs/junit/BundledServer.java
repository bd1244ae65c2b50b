package io.oncefs.junit;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Unpacks the server's jars, which are a resource of this library. The server so uses nothing from
 * the application's class path, and adds nothing to it.
 */
final class BundledServer {
  private static final String RESOURCE = "server.zip";

  private BundledServer() {}

  static void unpack(Path directory) throws IOException {
    InputStream resource = BundledServer.class.getResourceAsStream(RESOURCE);
    if (resource == null) {
      throw new IOException(
          "this build of oncefs-junit contains no server; build it without -Pquick");
    }
    try (ZipInputStream jars = new ZipInputStream(new BufferedInputStream(resource, 1 << 16))) {
      Path libraries = Files.createDirectory(directory.resolve("lib"));
      for (ZipEntry each = jars.getNextEntry(); each != null; each = jars.getNextEntry()) {
        Files.copy(jars, libraries.resolve(Path.of(each.getName()).getFileName()));
      }
    }
  }

  /** Returns the command for an unpacked server. The launcher, bin/oncefs, explains its flags. */
  static ProcessBuilder command(Path directory, String javaOptions, String... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                ServerJava.find().toString(),
                "-Xms48m",
                "-Xmx512m",
                "-XX:MaxDirectMemorySize=256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseCompactObjectHeaders",
                "-XX:-UseBASE64Intrinsics",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
                // A killed server cannot delete the native libraries that it has unpacked.
                "-Djava.io.tmpdir=" + directory));
    for (String netty :
        List.of("io.grpc.netty.shaded.io.netty", "org.apache.ratis.thirdparty.io.netty")) {
      command.add("-D" + netty + ".leakDetection.level=disabled");
      command.add("-D" + netty + ".jfr.enabled=false");
    }
    if (!javaOptions.isBlank()) {
      command.addAll(List.of(javaOptions.strip().split("\\s+")));
    }
    command.addAll(List.of("-cp", "lib/*", "io.oncefs.ops.cli.Main"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    Map<String, String> environment = builder.environment();
    // These are meant for the developer's own cluster, or for the tests' JVM, such as a debugger's
    // port.
    environment
        .keySet()
        .removeIf(name -> name.matches("ONCEFS_.*|(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS"));
    environment.put("MALLOC_ARENA_MAX", "2");
    environment.put("LANGUAGE", "C");
    return builder;
  }
}
