package io.oncefs.ops.api;

import static io.oncefs.ops.testbed.Contents.CHUNK;
import static io.oncefs.ops.testbed.Contents.SMALL_CHUNKS;
import static io.oncefs.ops.testbed.Contents.createFile;
import static io.oncefs.ops.testbed.Contents.eventually;
import static io.oncefs.ops.testbed.Contents.random;
import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendCondition;
import io.oncefs.client.AppendResult;
import io.oncefs.client.AppendStream;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.ClientClosed;
import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileFinished;
import io.oncefs.client.FileInfo;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadChannel;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uploads, output streams, conditional appends and positional reads, through the public API. */
@Timeout(60)
class FileStreamsTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(3);

  private final OnceFs fs = CLUSTER.fs();

  @BeforeAll
  static void awaitChunkservers() {
    Contents.awaitThreeReplicas(CLUSTER.fs());
  }

  @Test
  void anIdLeadsToItsFileAfterARenameAndNeverToTheOneThatReplacedIt() throws Exception {
    long id = fs.newFile("/by-id/a").create().id();
    fs.rename("/by-id/a", "/by-id/b");
    try (Appender appender = fs.appender(id).writer("w").open()) {
      appender.append(new byte[] {1, 2});
      assertTrue(fs.stat(id).open());
      fs.seal(id);
      assertFalse(fs.stat(id).open());
      appender.append(new byte[] {3});
    }
    assertEquals(2, fs.writers(id).find("w").orElseThrow().lastSequence());
    try (ReadChannel channel = fs.channel(id)) {
      assertArrayEquals(new byte[] {2, 3}, channel.stream(1).readAllBytes());
      assertEquals(-1, channel.stream(3).read());
      assertEquals(-1, channel.stream(4).read());
    }

    fs.newFile("/by-id/b").overwrite(true).put(InputStream.nullInputStream());
    assertThrows(NotFound.class, () -> fs.appender(id).open());
    assertThrows(IsADirectory.class, () -> fs.seal(fs.stat("/by-id").id()));
  }

  @Test
  void rangesOfSealedAndOpenChunksMatchTheBytesThatWereAppended() throws Exception {
    Random random = new Random(1);
    byte[] content = new byte[5 * CHUNK + 1_000];
    random.nextBytes(content);
    fs.newFile("/ranges").settings(SMALL_CHUNKS).create();
    try (AppendStream out = fs.appender("/ranges").open().outputStream()) {
      out.write(content);
    }
    FileInfo file = fs.stat("/ranges");
    fs.delete("/ranges", false);

    for (int round = 0; round < 100; round++) {
      int from = random.nextInt(content.length + 100);
      int end = from + random.nextInt(content.length);
      ByteArrayOutputStream read = new ByteArrayOutputStream();
      try (ReadChannel channel = fs.channel(file);
          InputStream in = channel.stream(from, end, random.nextInt(2 << 20))) {
        read.write(in.readNBytes(random.nextInt(100)));
        assertEquals(read.size() + in.transferTo(read), read.size());
      }
      assertArrayEquals(
          Arrays.copyOfRange(
              content, Math.min(from, content.length), Math.min(end, content.length)),
          read.toByteArray(),
          from + " to " + end);
    }
    assertThrows(IllegalArgumentException.class, () -> fs.channel(file).stream(2, 1, 0));
    assertThrows(IsADirectory.class, () -> fs.channel(fs.stat("/")));
  }

  @Test
  void nothingIsCreatedUnlessAsked() throws Exception {
    assertThrows(NotFound.class, () -> fs.newFile("/absent/f").parents(false).create());
    assertThrows(
        NotFound.class,
        () -> fs.newFile("/absent/f").parents(false).put(InputStream.nullInputStream()));
    assertThrows(NotFound.class, () -> fs.appender("/absent/f").create(false).open());
    assertFalse(fs.exists("/absent"));

    assertEquals(CHUNK, fs.newFile("/absent/f").settings(SMALL_CHUNKS).create().chunkBytes());
    assertThrows(AlreadyExists.class, () -> fs.newFile("/absent/f").create());
  }

  @Test
  void anAppendTakesASequenceAndACondition() throws Exception {
    Appender writer = fs.appender("/conditional").writer("w").open();
    AppendCondition empty = AppendCondition.ifLength(0);

    assertEquals(new AppendResult(0, 3, 5, false, false), writer.append(5, utf8("one"), empty));
    assertEquals(new AppendResult(0, 3, 5, true, false), writer.append(5, utf8("one"), empty));
    assertThrows(PreconditionFailed.class, () -> writer.append(6, utf8("no"), empty));
    CompletableFuture<AppendResult> refused = writer.appendAsync(7, utf8("no"), empty);
    CompletableFuture<AppendResult> accepted =
        writer.appendAsync(8, utf8("two"), AppendCondition.ifLength(3));

    assertInstanceOf(
        PreconditionFailed.class, assertThrows(ExecutionException.class, refused::get).getCause());
    assertEquals(3, accepted.get().offset());
    assertThrows(PreconditionFailed.class, writer::close);
    assertEquals("onetwo", text(fs, "/conditional"));
  }

  @Test
  void anOutputStreamIsVisibleAfterFlushAndSync() throws Exception {
    AppendStream out = fs.appender("/stream").open().outputStream();
    out.write('a');
    assertEquals(0, fs.length("/stream"));
    out.flush();
    eventually(() -> assertEquals(1, fs.length("/stream")));
    out.write(utf8("-bc-"), 1, 2);
    out.sync();
    assertEquals("abc", text(fs, "/stream"));
    out.write('d');
    out.close();
    out.close();

    assertEquals("abcd", text(fs, "/stream"));
    assertThrows(ClientClosed.class, () -> out.write('e'));
  }

  @Test
  void anOutputStreamReportsARefusedWrite() throws Exception {
    AppendStream out = fs.appender("/refused").open().outputStream();
    out.write('a');
    out.sync();
    fs.finish("/refused");
    out.write('b');

    assertThrows(FileFinished.class, out::sync);
    assertThrows(FileFinished.class, out::close);
    assertEquals("a", text(fs, "/refused"));
  }

  @Test
  void putCreatesOrReplacesAWholeFile() throws Exception {
    byte[] content = random(5 * CHUNK + 1);
    FileBuilder file = fs.newFile("/put/f").settings(SMALL_CHUNKS).attribute("a", utf8("1"));

    FileInfo stored = file.put(new ByteArrayInputStream(content));

    assertEquals(fs.stat("/put/f"), stored);
    assertArrayEquals(content, read(fs, "/put/f"));
    assertEquals(Set.of("a"), fs.attributes("/put/f").keySet());
    assertThrows(AlreadyExists.class, () -> file.put(InputStream.nullInputStream()));
    assertThrows(
        IsADirectory.class,
        () -> fs.newFile("/put").overwrite(true).put(InputStream.nullInputStream()));
    assertEquals(0, file.overwrite(true).put(InputStream.nullInputStream()).length());
    assertEquals(List.of("f"), fs.list("/put").stream().map(FileInfo::name).toList());
  }

  @Test
  void aFailedPutLeavesNothing() throws Exception {
    createFile(fs, "/failed/f", "old");
    IOException broken = new IOException("the source broke");
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw broken;
          }

          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            throw broken;
          }
        };
    InputStream source = new SequenceInputStream(new ByteArrayInputStream(random(CHUNK)), failing);
    FileBuilder file = fs.newFile("/failed/f").settings(SMALL_CHUNKS).overwrite(true);

    assertEquals(broken, assertThrows(IOException.class, () -> file.put(source)));

    assertEquals("old", text(fs, "/failed/f"));
    assertEquals(List.of("f"), fs.list("/failed").stream().map(FileInfo::name).toList());
    assertEquals(0, fs.emptyTrash("/failed"));
  }

  @Test
  void manyThreadsReadOneChannelAtTheirOwnOffsets() throws Exception {
    byte[] content = random(4 * CHUNK + 9);
    createFile(fs, "/positional", content);
    ExecutorService threads = Executors.newFixedThreadPool(8);
    try (ReadChannel channel = fs.channel("/positional")) {
      List<Callable<Boolean>> reads = new ArrayList<>();
      Random random = new Random(1);
      for (int i = 0; i < 200; i++) {
        int from = random.nextInt(content.length);
        ByteBuffer buffer = ByteBuffer.allocate(1 + random.nextInt(CHUNK));
        int count = Math.min(buffer.capacity(), content.length - from);
        reads.add(() ->
            channel.read(buffer, from) == count
                && buffer.flip().equals(ByteBuffer.wrap(content, from, count)));
      }
      for (Future<Boolean> matches : threads.invokeAll(reads)) {
        assertTrue(matches.get());
      }
      assertEquals(0, channel.position());
      assertEquals(-1, channel.read(ByteBuffer.allocate(1), Long.MAX_VALUE));
      assertThrows(IllegalArgumentException.class, () -> channel.read(ByteBuffer.allocate(1), -1));
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void locationsCoverTheReadableBytesOfARange() throws Exception {
    createFile(fs, "/located", random(2 * CHUNK + 9));
    fs.trim("/located", 5);

    assertEquals(
        List.of("5+65531", "65536+65536", "131072+9"),
        ranges(fs.locations("/located", 0, Long.MAX_VALUE)));
    assertEquals(List.of("65536+65536"), ranges(fs.locations("/located", CHUNK + 1, 2)));
    assertEquals(List.of(), fs.locations("/located", 7, 0));
    assertEquals(List.of(), fs.locations("/located", Long.MAX_VALUE, Long.MAX_VALUE));
    assertEquals(
        Set.copyOf(CLUSTER.endpoints().stream().skip(1).map(each -> each.grpc()).toList()),
        Set.copyOf(fs.locations("/located", 5, 1).get(0).servers()));
  }

  private static List<String> ranges(List<ChunkLocation> locations) {
    return locations.stream().map(each -> each.offset() + "+" + each.length()).toList();
  }
}
