package io.oncefs.master.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a segment with two entries, the second of which spans four sectors. */
class TornEntryTest {
  private static final int SECTOR = 512;
  private static final int SECTORS = 4;

  @TempDir private Path directory;
  private UnsyncedLog log;

  @BeforeEach
  void write() throws IOException {
    Path file = directory.resolve("log_inprogress_0");
    UnsyncedLog.of(file, 1, 0, 300);
    log = UnsyncedLog.of(file, 1, 1, 1_300);
    assertEquals(SECTORS - 1, (log.end() - 1) / SECTOR);
  }

  private UnsyncedLog without(int sectors) {
    UnsyncedLog damaged = log;
    for (int i = 0; i < SECTORS; i++) {
      if ((sectors & 1 << i) != 0) {
        damaged = damaged.without(i * SECTOR, (i + 1) * SECTOR);
      }
    }
    return damaged;
  }

  @Test
  void theLastEntryIsTornWhicheverOfItsSectorsAreMissing() {
    int all = (1 << SECTORS) - 1;
    for (int missing = 1; missing < all; missing++) {
      assertEquals(
          OptionalInt.of(log.begin()), TornEntry.find(without(missing).bytes()), "" + missing);
    }
    assertEquals(OptionalInt.empty(), TornEntry.find(without(all).bytes()));
    assertEquals(OptionalInt.empty(), TornEntry.find(log.bytes()));
  }

  @Test
  void noFlippedBitMakesAnEntryATornOne() {
    for (int bit = 0; bit < log.end() * Byte.SIZE; bit++) {
      assertEquals(OptionalInt.empty(), TornEntry.find(log.withAFlippedBit(bit).bytes()), "" + bit);
    }
  }

  @Test
  void aHoleBeforeAnIntactEntryIsNotATornEntry() throws IOException {
    UnsyncedLog longer = UnsyncedLog.of(directory.resolve("log_inprogress_0"), 1, 2, 300);
    for (int sector = 1; sector < SECTORS - 1; sector++) {
      byte[] damaged = longer.bytes();
      Arrays.fill(damaged, sector * SECTOR, (sector + 1) * SECTOR, (byte) 0);
      assertEquals(OptionalInt.empty(), TornEntry.find(damaged), "" + sector);
    }
  }

  @Test
  void aBatchThatLostItsEndIsCutAtItsFirstIncompleteEntry() throws IOException {
    UnsyncedLog batch = UnsyncedLog.of(directory.resolve("log_inprogress_0"), 1, 2, 1_300);
    for (int sector = 1; sector * SECTOR < batch.end(); sector++) {
      byte[] damaged = batch.bytes();
      Arrays.fill(damaged, sector * SECTOR, damaged.length, (byte) 0);
      int begin = sector * SECTOR < batch.begin() ? log.begin() : batch.begin();
      assertEquals(OptionalInt.of(begin), TornEntry.find(damaged), "" + sector);
    }
  }
}
