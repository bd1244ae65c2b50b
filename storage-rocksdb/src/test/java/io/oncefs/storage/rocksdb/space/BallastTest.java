package io.oncefs.storage.rocksdb.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.storage.rocksdb.disk.RecoveryHints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A quota is met that the free space of the disk does not show. */
class BallastTest {
  private static final long SIZE = 6 << 20;
  private static final String QUOTA = "While appending to file: 7.sst: Disk quota exceeded";

  @TempDir Path directory;

  private final List<Long> tries = new ArrayList<>();

  private static RocksDBException quotaMet() {
    return new RocksDBException(QUOTA, new Status(Status.Code.IOError, Status.SubCode.None, QUOTA));
  }

  private Ballast grown() throws IOException {
    Ballast ballast = new Ballast(directory, SIZE);
    ballast.grow();
    ballast.grow();
    assertEquals(SIZE, ballast.bytes());
    return ballast;
  }

  @Test
  void whatFindsNoRoomIsTriedOnceMoreWithoutIt() throws Exception {
    Ballast ballast = grown();
    Ballast.Attempt<String> start =
        () -> {
          tries.add(ballast.bytes());
          if (ballast.bytes() > 0) {
            throw quotaMet();
          }
          return "started";
        };
    assertEquals("started", ballast.retryWithout(start));
    assertEquals(List.of(SIZE, 0L), tries);
  }

  @Test
  void neitherCompressionNorDeduplicationShrinksIt() throws Exception {
    grown();
    byte[] content = Files.readAllBytes(directory.resolve(Ballast.FILE));
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(content);
    }
    assertTrue(compressed.size() >= SIZE, compressed.size() + " bytes");
    Set<ByteBuffer> blocks = new HashSet<>();
    for (int at = 0; at < SIZE; at += 4_096) {
      assertTrue(blocks.add(ByteBuffer.wrap(content, at, 4_096)), "block at " + at);
    }
  }

  @Test
  void noOtherFailureCostsIt() throws Exception {
    Ballast ballast = grown();
    Ballast.Attempt<String> start =
        () -> {
          tries.add(ballast.bytes());
          throw new IOException("Input/output error");
        };
    assertThrows(IOException.class, () -> ballast.retryWithout(start));
    assertEquals(List.of(SIZE), tries);
    assertEquals(SIZE, ballast.bytes());
  }

  @Test
  void aGoodStoreIsNotSetAsideForWantOfRoom() {
    String advice = RecoveryHints.after(quotaMet(), "ID", directory);
    assertTrue(advice.contains("quota"), advice);
    assertFalse(advice.contains("mv "), advice);
    assertTrue(
        RecoveryHints.after(new IOException("Stale file handle"), "ID", directory).contains("mv "));
  }
}
