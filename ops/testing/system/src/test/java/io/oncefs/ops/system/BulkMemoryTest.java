package io.oncefs.ops.system;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.common.HostPort;
import io.oncefs.common.Limits;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.Loopback;
import io.oncefs.ops.cluster.ServerEnvironment;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testbed.TestCluster;
import io.oncefs.ops.testcluster.ProcessCluster;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.wire.codec.chunk.ChunkRequestCodec;
import io.oncefs.wire.security.Credentials;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends 200 readers and writers, some of which stall or give up, through chunkservers that track
 * every network buffer.
 */
@Tag("long")
class BulkMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int FILE_MIB = 6;
  private static final int CLIENTS = 20;
  private static final String FLAGS =
      "-Xmx320m -XX:MaxDirectMemorySize=256m"
          + " -Dio.grpc.netty.shaded.io.netty.leakDetection.level=paranoid"
          + " -Dio.grpc.netty.shaded.io.netty.leakDetection.targetRecords=0";

  @TempDir private Path directory;
  private final byte[] content = new byte[FILE_MIB * MIB];
  private final Queue<AutoCloseable> open = new ConcurrentLinkedQueue<>();
  private final List<OnceFs> clients = new ArrayList<>();
  private ChunkDescription shared;

  private record Tracked(List<String> masters, List<String> chunkservers)
      implements ServerEnvironment {
    @Override
    public List<String> settings(String server) {
      return TestCluster.SMALL_ARGUMENTS;
    }

    @Override
    public String flags(String server) {
      return server.startsWith("chunkserver") ? FLAGS : "";
    }
  }

  @Test
  @Timeout(900)
  void stalledAndCancelledTransfersLeakNothingAndStopNobody() throws Exception {
    new SplittableRandom(70).nextBytes(content);
    Loopback ports = Loopback.of(1, 3);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ProcessCluster cluster =
        ProcessCluster.start(directory, new Tracked(ports.masters(), ports.chunkservers()))) {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(cluster.connect());
      }
      open.addAll(clients);
      write(clients.get(0), "/shared");
      try (ChunkInspector masters =
          ChunkInspector.connect(cluster.masterAddresses(), Credentials.PLAINTEXT)) {
        masters.forEachChunk(masters.stat("/shared").file(), each -> shared = each.description());
      }

      List<Callable<Void>> users = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        int number = i;
        users.add(() -> {
          act(cluster, number);
          return null;
        });
      }
      for (Future<Void> each : threads.invokeAll(users)) {
        each.get();
      }
      assertNoLeaks(cluster);
    } finally {
      threads.shutdownNow();
      closeAll();
    }
  }

  private void act(ProcessCluster cluster, int number) throws IOException {
    OnceFs fs = clients.get(number / 10 % CLIENTS);
    ReplicaLocation server = shared.replicas().get(number / 10 % 3);
    String path = "/file-" + number;
    switch (number % 10) {
      case 0, 1, 2 -> {
        write(fs, path);
        read(fs, path);
      }
      case 3, 4 -> read(fs, "/shared");
      case 5 -> {
        try (InputStream cancelled = fs.open("/shared")) {
          assertEquals(2 * MIB, cancelled.readNBytes(2 * MIB).length);
        }
      }
      case 6 -> cancelWriter(cluster, path);
      case 7, 8 -> stallReader(server);
      default -> stallWriter(server);
    }
  }

  private void write(OnceFs fs, String path) throws IOException {
    try (Appender appender = fs.appender(path).open()) {
      for (int at = 0; at < content.length; at += MIB) {
        appender.append(Arrays.copyOfRange(content, at, at + MIB));
      }
    }
  }

  private void read(OnceFs fs, String path) throws IOException {
    try (InputStream in = fs.open(path)) {
      assertHasPrefix(in, FILE_MIB);
    }
  }

  private void assertHasPrefix(InputStream in, long mebibytes) throws IOException {
    for (int at = 0; at < mebibytes * MIB; at += MIB / 4) {
      assertArrayEquals(Arrays.copyOfRange(content, at, at + MIB / 4), in.readNBytes(MIB / 4));
    }
    assertEquals(-1, in.read());
  }

  /** Closes a client with appends in flight. The file then has whole records, in order. */
  private void cancelWriter(ProcessCluster cluster, String path) throws IOException {
    try (OnceFs leaving = cluster.connect()) {
      Appender appender = leaving.appender(path).open();
      for (int at = 0; at < content.length; at += MIB) {
        var outcome = appender.appendAsync(Arrays.copyOfRange(content, at, at + MIB));
        if (at < 2 * MIB) {
          outcome.join();
        }
      }
    }
    try (InputStream in = clients.get(0).open(path)) {
      byte[] stored = in.readAllBytes();
      assertTrue(stored.length >= 2 * MIB && stored.length % MIB == 0, stored.length + " bytes");
      assertTrue(Arrays.equals(content, 0, stored.length, stored, 0, stored.length));
    }
  }

  private DataOutputStream greet(ReplicaLocation server) throws IOException {
    HostPort address = HostPort.parse(server.address()).above(1);
    Socket socket = new Socket(address.host(), address.port());
    open.add(socket);
    socket.getOutputStream().write(socket.getInputStream().readNBytes(Long.BYTES));
    return new DataOutputStream(socket.getOutputStream());
  }

  /** Asks for more than the sockets hold, and reads none of it. */
  private void stallReader(ReplicaLocation server) throws IOException {
    DataOutputStream out = greet(server);
    try {
      for (int id = 1; id <= 20; id++) {
        byte[] call =
            ChunkRequestCodec.write(
                    id,
                    server.store(),
                    new ChunkRequest.Read(
                        shared.chunk(), 0, Limits.READ_BYTES_MAX, content.length, 0))
                .toByteArray();
        out.writeLong((long) call.length << 32);
        out.write(call);
      }
    } catch (SocketException evicted) {
      // The server may close a stalled connection.
    }
  }

  /** Sends most of a call. */
  private void stallWriter(ReplicaLocation server) throws IOException {
    DataOutputStream out = greet(server);
    try {
      out.writeLong((long) Limits.RECORD_BYTES_MAX << 32);
      out.write(content);
    } catch (SocketException evicted) {
      // The server may close a stalled connection.
    }
  }

  private void closeAll() throws Exception {
    for (AutoCloseable each = open.poll(); each != null; each = open.poll()) {
      each.close();
    }
  }

  /** Netty reports a lost buffer at the first allocation after it was collected. */
  private void assertNoLeaks(ProcessCluster cluster) throws Exception {
    closeAll();
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    for (int i = 0; i < 3; i++) {
      Process collection =
          new ProcessBuilder(jcmd, Long.toString(cluster.chunkserver(i).pid()), "GC.run")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      assertEquals(0, collection.waitFor());
    }
    try (OnceFs fs = cluster.connect()) {
      write(fs, "/last");
      read(fs, "/last");
    }
    for (ServerProcess each : cluster.all()) {
      String log = Files.readString(each.log());
      assertTrue(each.isAlive(), log);
      assertFalse(
          log.contains("LEAK") || log.contains("OutOfMemory") || log.contains("OutOfDirectMemory"),
          log);
    }
  }
}
