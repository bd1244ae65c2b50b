package io.oncefs.interop.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.OnceFs;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.Contents;
import io.oncefs.interop.cluster.LiveCluster;
import io.oncefs.interop.cluster.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The protocol's conformance suite, its JavaScript client, and the examples of the manual. */
class StreamClientsTest {
  private static final Path JAVASCRIPT =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "oncefs/streams-javascript");

  /**
   * Matches the conformance tests that leave a request less than a second, which a busy machine can
   * miss. Only these are retried.
   */
  private static final String SHORT_DEADLINES =
      "nosniff on (SSE|long-poll)|TTL (expires|on|renewal)|Expires-At (passes|on)|expire"
          + " (fork|source)";

  /** These expect a deleted source to linger while it has forks. */
  private static final Set<String> SOFT_DELETION =
      Set.of(
          "should soft-delete source while fork exists — fork still reads",
          "should block re-creation of soft-deleted source (PUT returns 409)",
          "should return 410 for GET on soft-deleted source",
          "should return 410 for POST on soft-deleted source",
          "should return 410 for DELETE on soft-deleted source",
          "should return 409 for fork from soft-deleted source",
          "should cascade GC when last fork is deleted",
          "should cascade GC through three levels",
          "should preserve data when deleting middle of chain");

  @TempDir private static Path work;
  private static LiveCluster cluster;
  private static OnceFs fs;
  private static String endpoint;

  @BeforeAll
  static void start() throws Exception {
    assertTrue(
        Files.isDirectory(JAVASCRIPT), "the suite is not in " + JAVASCRIPT + "; see .ci/full");
    cluster = LiveCluster.startSmall(false);
    fs = cluster.client();
    endpoint =
        "http://127.0.0.1:"
            + (cluster.addGateway(
                    0, "-XX:TieredStopAtLevel=1", "-Doncefs.gateway.long-poll-timeout=2s")
                + 1);
    // Node.js looks for modules beside the script.
    Files.createSymbolicLink(work.resolve("node_modules"), JAVASCRIPT.resolve("node_modules"));
    for (String script : List.of("conformance.test.mjs", "client.mjs")) {
      Files.copy(
          Checkout.root()
              .resolve("ops/testing/interop/streams/src/test/javascript")
              .resolve(script),
          work.resolve(script));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    Files.delete(work.resolve("node_modules"));
    fs.close();
    cluster.close();
  }

  private static String shell(String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("/bin/bash", "-euc", script).directory(work.toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                JAVASCRIPT.resolve("bin")
                    + ":"
                    + JAVASCRIPT.resolveSibling("s3-clients/bin")
                    + ":/usr/bin:/bin",
                "HOME",
                work.toString(),
                "STREAMS_URL",
                endpoint));
    return Processes.run(builder, Duration.ofMinutes(20));
  }

  private static String read(String path) throws IOException {
    return Contents.text(fs, path);
  }

  private static String example(String language) throws IOException {
    return Checkout.manualBlock("streams.md", language).replace("http://127.0.0.1:9601", endpoint);
  }

  @Test
  void theConformanceSuitePassesExceptForSoftDeletion() throws Exception {
    String vitest =
        "node_modules/.bin/vitest run --no-cache --reporter=tap-flat --testTimeout=60000";
    String report =
        shell("%s -t '^(?!.*(%s))' || true".formatted(vitest, SHORT_DEADLINES))
            + shell("%s -t '%s' --retry=5 || true".formatted(vitest, SHORT_DEADLINES));
    List<String> passed =
        report.lines().filter(line -> line.startsWith("ok ") && !line.contains("# SKIP")).toList();
    Set<String> failed =
        report
            .lines()
            .filter(line -> line.startsWith("not ok "))
            .map(line -> line.substring(line.lastIndexOf(" > ") + 3).replaceFirst(" # time=.*", ""))
            .collect(Collectors.toSet());
    assertEquals(SOFT_DELETION, failed, () -> report.replaceAll("(?m)^ok .*\n", ""));
    long forks = passed.stream().filter(line -> line.contains("> Fork - ")).count();
    assertEquals(List.of(250L, 73L), List.of(passed.size() - forks, forks));
  }

  @Test
  void theJavaScriptClientAppendsAndFollows() throws Exception {
    assertEquals("600\n", shell("node client.mjs"));
    assertEquals(600, read("/javascript/events").lines().distinct().count());
    assertTrue(fs.stat("/javascript/events").finished());
    assertEquals(48 << 20, fs.length("/javascript/events-bulk"));
  }

  @Test
  void theJavaScriptExampleRetriesALostAnswer() throws Exception {
    String loseFirstAnswer =
        """
        const send = globalThis.fetch;
        let lost = false;
        globalThis.fetch = async (url, request) => {
          const response = await send(url, request);
          if (request.method === "POST" && !lost) {
            lost = true;
            throw new TypeError("fetch failed");
          }
          return response;
        };
        """;
    Files.writeString(
        work.resolve("example.mjs"), loseFirstAnswer + example("js") + "console.log(lost);");
    assertEquals("true\n", shell("node example.mjs"));
    assertEquals("{\"page\":\"/\"}\n", read("/logs/visits"));
  }

  @Test
  void theCurlExampleAppendsOnce() throws Exception {
    assertEquals("[{\"order\":1}]", shell(example("sh")));
    assertEquals("{\"order\":1}\n", read("/logs/orders"));
  }

  @Test
  void thePythonExampleReadsWhatItAppended() throws Exception {
    Files.writeString(work.resolve("example.py"), example("python"));
    assertEquals(
        "{'click': 0}\n{'click': 1}\n{'click': 2}\n".repeat(2),
        shell("python example.py; python example.py"));
  }
}
