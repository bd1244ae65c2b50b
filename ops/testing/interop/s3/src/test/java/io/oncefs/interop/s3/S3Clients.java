package io.oncefs.interop.s3;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.LiveCluster;
import io.oncefs.interop.cluster.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs S3 clients against gateways on loopback. They get their endpoint and keys from here, and
 * nothing from the environment or the home directory of whoever runs the tests.
 */
final class S3Clients {
  private static final Path INSTALLED =
      Path.of(
          System.getProperty(
              "oncefs.test.s3.clients",
              System.getenv()
                      .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache")
                  + "/oncefs/s3-clients"));
  private static final Path JAVASCRIPT = INSTALLED.resolveSibling("s3-javascript");
  private static final Pattern EXPORT = Pattern.compile("export (\\w+)=(\\w+)");

  private final Path work;
  private final Map<String, String> environment = new HashMap<>();

  /** Creates an access key for a user in the group dev, and prepares the clients to use it. */
  S3Clients(LiveCluster cluster, String user, Path work) throws IOException, InterruptedException {
    this(work);
    for (Matcher each = EXPORT.matcher(cluster.oncefs("access-key", "create", user, "--group=dev"));
        each.find(); ) {
      environment.put(each.group(1), each.group(2));
    }
    Path authorities = cluster.directory().resolve("tls/gateway/ca.crt");
    if (Files.exists(authorities)) {
      environment.put("AWS_CA_BUNDLE", authorities.toString());
    }
  }

  /** Prepares the clients, without a key. */
  S3Clients(Path work) {
    assertTrue(
        Files.isDirectory(INSTALLED), "the S3 clients are not in " + INSTALLED + "; see .ci/full");
    this.work = work;
    environment.put(
        "PATH", INSTALLED.resolve("bin") + ":" + JAVASCRIPT.resolve("bin") + ":/usr/bin:/bin");
    environment.put("NODE_PATH", JAVASCRIPT.resolve("node_modules").toString());
    environment.put("HOME", work.toString());
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("PYTHONDONTWRITEBYTECODE", "1");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_DEFAULT_REGION", "us-east-1");
  }

  /** Starts a gateway with 256 MiB of heap, and returns its endpoint. */
  static String addGateway(LiveCluster cluster) throws IOException, InterruptedException {
    ProcessBuilder command =
        cluster.command(
            "add-gateway",
            "--dir=" + cluster.directory(),
            "--port=" + LiveCluster.reservePorts(),
            "--output=plain");
    // Digests are several times slower without the optimizing compiler.
    command.environment().put("ONCEFS_JAVA_OPTS", "-Xmx256m");
    return Processes.run(command, Duration.ofMinutes(5)).split("\t", -1)[1];
  }

  S3Clients at(String endpoint) {
    environment.put("AWS_ENDPOINT_URL", endpoint);
    return this;
  }

  String keyId() {
    return environment.get("AWS_ACCESS_KEY_ID");
  }

  String secret() {
    return environment.get("AWS_SECRET_ACCESS_KEY");
  }

  /** Runs a shell line in the working directory. It must succeed. */
  String shell(String line) throws IOException, InterruptedException {
    return run(List.of("/bin/bash", "-euo", "pipefail", "-c", line));
  }

  /** Runs a script of {@code src/test/python}. It must succeed. */
  String python(String script, Object... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(INSTALLED.resolve("bin/python").toString());
    command.add(
        Checkout.root()
            .resolve("ops/testing/interop/s3/src/test/python")
            .resolve(script)
            .toString());
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    String output = run(command);
    System.out.print(output);
    return output;
  }

  /** Runs a script of {@code src/test/javascript}. It must succeed. */
  void javascript(String script) throws IOException, InterruptedException {
    Path source =
        Checkout.root().resolve("ops/testing/interop/s3/src/test/javascript").resolve(script);
    run(List.of(JAVASCRIPT.resolve("bin/node").toString(), source.toString()));
  }

  private String run(List<String> command) throws IOException, InterruptedException {
    assertTrue(environment.containsKey("AWS_ENDPOINT_URL"), "no endpoint was set");
    ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    return Processes.run(builder, Duration.ofMinutes(25));
  }
}
