package io.oncefs.ops.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.chunk.StoreKind;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.JavaCommand;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.daemon.ChunkStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
  @TempDir private Path directory;

  @Test
  void aServerLogsJsonAndChangesItsLevelWhileItRuns() throws Exception {
    int port = new Ports().freeRange(6);
    String http = "127.0.0.1:" + (port + 2);
    Path log = directory.resolve("log");
    ChunkStores.format(
        StoreKind.ROCKSDB, directory.resolve("store"), new ClusterId(new Id128(1, 1)));
    List<String> arguments =
        List.of(
            "chunkserver",
            "-Doncefs.masters=127.0.0.1:" + (port + 3),
            "-Doncefs.chunkserver.address=127.0.0.1:" + port,
            "-Doncefs.chunkserver.dir=" + directory.resolve("store"),
            "-Doncefs.chunkserver.reserve=4MiB",
            "-Doncefs.log.file=" + log,
            "-Doncefs.log.format=JSON",
            "-Doncefs.log.level=error",
            "-Doncefs.admin-hosts=one.example, two.example",
            "-Doncefs.admin-token=secret");
    try (ServerProcess server =
        new ServerProcess(
            "chunkserver",
            JavaCommand.sameClassPath("128m", arguments),
            directory.resolve("out"))) {
      server.start();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              CommandResult.run("log-level", http, "-o", "plain").out().contains("ROOT\terror"));
      assertEquals("HTTP/1.1 200", answerUnder("two.example", port + 2));
      assertEquals("HTTP/1.1 403", answerUnder("three.example", port + 2));
      String token = "-Doncefs.admin-token=secret";
      assertEquals(4, CommandResult.run("log-level", http, "root", "debug").exit());
      assertEquals(2, CommandResult.run("log-level", http, "io.oncefs", "loud", token).exit());
      assertEquals(2, CommandResult.run("log-level", http, "root", "inherit", token).exit());
      assertEquals(2, CommandResult.run("log-level", http, "io.onecfs", "info", token).exit());
      assertEquals("", Files.readString(log));

      assertTrue(
          CommandResult.run("log-level", http, "io.oncefs", "INFO", token)
              .out()
              .contains("io.oncefs"));
      assertFalse(
          CommandResult.run("log-level", http, "io.oncefs", "inherit", token)
              .out()
              .contains("io.oncefs"));
      List<JsonNode> entries = new ArrayList<>();
      for (String line : Files.readAllLines(log)) {
        entries.add(new ObjectMapper().readTree(line));
      }
      assertTrue(
          entries.stream()
              .anyMatch(each ->
                  each.path("level").asText().equals("INFO")
                      && each.path("formattedMessage").asText().contains("level=inherit")),
          entries::toString);
    }
    assertEquals(11, CommandResult.run("log-level", http).exit());
  }

  private static String answerUnder(String host, int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write(
              ("GET /version HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
  }
}
