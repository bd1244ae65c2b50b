package io.oncefs.client;

import static io.oncefs.client.MemoryClient.LOG;
import static io.oncefs.client.MemoryClient.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.ReadAheadBudget;
import io.oncefs.common.FileId;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks streams and channels. */
@Timeout(60)
class ReaderFactoryTest {
  @RegisterExtension private final MemoryClient client = new MemoryClient();
  private final DirectCalls calls = client.calls;
  private final OnceFs fs = client.fs;

  @Test
  void aClosedStreamDropsItsBuffer() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    InputStream in = fs.open(LOG);
    assertEquals('0', in.read());
    assertEquals(9, in.available());
    in.close();
    assertEquals(0, in.available());
    assertThrows(ClientClosed.class, in::read);
  }

  @Test
  void aStreamSkipsWithoutReading() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    try (InputStream in = fs.open(LOG)) {
      assertEquals('0', in.read());
      calls.hold();
      assertEquals(7, in.skip(7));
      assertEquals("89", new String(in.readAllBytes(), UTF_8));
      assertEquals(0, in.skip(1));
    }
  }

  @Test
  void aStreamSkipsFarAhead() throws Exception {
    byte[] content = new byte[300_000];
    content[250_000] = 7;
    fs.append(LOG, content);
    try (InputStream in = fs.open(LOG)) {
      assertEquals(0, in.read());
      assertEquals(249_999, in.skip(249_999));
      assertEquals(7, in.read());
      assertEquals(49_999, in.readAllBytes().length);
    }
  }

  @Test
  void anAbandonedStreamReleasesItsReadAheadBudget() throws Exception {
    client.calls.setChunkBytes(4 << 20);
    fs.append(LOG, new byte[4 << 20]);
    try (ClusterSession session =
        calls.session(ClientConfig.load(ClientConfig.sources(Map.of())), SessionEvents.NONE)) {
      FileReadSession file = session.reader(new FileId(1)).get();
      int permits = ReadAheadBudget.availablePieces(file);
      readHalf(file);
      assertTrue(ReadAheadBudget.availablePieces(file) < permits);
      while (ReadAheadBudget.availablePieces(file) < permits) {
        assertFalse(Thread.interrupted(), "the budget was never released");
        System.gc();
      }
    }
  }

  /** This is a separate method, so that the stream is unreachable when it returns. */
  private static void readHalf(FileReadSession file) throws Exception {
    InputStream dropped = new ReadStream(file, 0, 4 << 20, 16 << 20);
    assertEquals(2 << 20, dropped.readNBytes(2 << 20).length);
  }

  @Test
  void aReadAfterAnInterruptMissesNoBytes() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    try (InputStream in = fs.open(LOG)) {
      calls.hold();
      Thread.currentThread().interrupt();
      assertThrows(Interrupted.class, in::read);
      assertTrue(Thread.interrupted());
      calls.release();
      assertEquals("0123456789", new String(in.readAllBytes(), UTF_8));
    }
  }

  @Test
  void aChannelTailsItsOwnFileAfterThePathIsReplaced() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    try (ReadChannel channel = fs.channel(LOG)) {
      fs.rename(LOG, "/logs/old.log");
      fs.create(LOG);
      try (InputStream tail = channel.tail(7)) {
        assertEquals("789", new String(tail.readNBytes(3), UTF_8));
      }
      assertThrows(InvalidArgument.class, () -> channel.tail(11));
      assertThrows(InvalidArgument.class, () -> channel.tail(-1));
    }
  }

  @Test
  void aChannelSeeksAndSeesNewAppends() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    try (SeekableByteChannel channel = fs.channel(LOG)) {
      ByteBuffer some = ByteBuffer.allocate(4);
      channel.position(3).read(some);
      assertArrayEquals(bytes("3456"), some.array());
      assertEquals(7, channel.position());
      assertEquals(-1, channel.position(10).read(ByteBuffer.allocate(1)));
      fs.append(LOG, bytes("A"));
      assertEquals(1, channel.read(ByteBuffer.allocate(9)));
      assertEquals(11, channel.size());
      assertThrows(NonWritableChannelException.class, () -> channel.write(some));
    }
  }

  @Test
  void aReadBeyondTheEndReturnsEndOfFile() throws Exception {
    fs.append(LOG, bytes("0123456789"));
    try (SeekableByteChannel channel = fs.channel(LOG)) {
      for (long position : new long[] {10, 4_294_967_291L, Long.MAX_VALUE}) {
        assertEquals(-1, channel.position(position).read(ByteBuffer.allocate(15)));
      }
    }
  }

  /** The file that the first lookup finds has already left the trash. */
  @Test
  void opensTheNewFileIfItIsReplacedDuringTheLookup() throws Exception {
    fs.append(LOG, bytes("new"));
    replaceDuringLookup();
    try (InputStream in = fs.open(LOG)) {
      assertEquals("new", new String(in.readAllBytes(), UTF_8));
    }
    replaceDuringLookup();
    assertEquals(3, fs.length(LOG));
    replaceDuringLookup();
    fs.tail(LOG, 3).close();
    replaceDuringLookup();
    try (Appender log = fs.appender(LOG).writer("w").open()) {
      assertEquals(3, log.append(bytes("er")).offset());
    }
  }

  private void replaceDuringLookup() throws OnceFsException {
    fs.rename(LOG, "/logs/new");
    fs.create(LOG);
    calls.moveAfterLookup("/logs/new", LOG);
  }

  @Test
  void namesThePathIfItsFileDisappearsDuringTheLookup() throws Exception {
    fs.append(LOG, bytes("x"));
    fs.rename(LOG, "/logs/new");
    fs.create(LOG);
    calls.moveAfterLookup(LOG, "/logs/old");
    NotFound gone = assertThrows(NotFound.class, () -> fs.open(LOG));
    assertTrue(gone.getMessage().contains(LOG), gone.getMessage());
  }
}
