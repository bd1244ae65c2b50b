package io.oncefs.ops.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.archive.MemoryArchive;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Compares the parallel downloads with their store. Pauses take virtual time. */
class ArchiveDownloadsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private volatile BooleanSupplier fails = () -> false;
  private final MemoryArchive store = new MemoryArchive(() -> fails.getAsBoolean());
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nanos.get();
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  @AutoClose
  private final ArchiveDownloads downloads =
      new ArchiveDownloads(store, messages::add, clock, time -> nanos.addAndGet(time.toNanos()));

  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(each -> "log/" + each).toList();
  }

  @Test
  void returnsWhatTheStoreHasWhateverIsSkippedOrFails() throws IOException {
    Random random = new Random(1);
    List<String> names = names(300);
    byte[] large = new byte[8 << 20];
    names.stream()
        .filter(each -> random.nextInt(20) > 0)
        .forEach(each -> store.objects().put(each, random.nextInt(10) == 0 ? large : new byte[1]));
    assertFalse(downloads.list("log/", "").isEmpty());
    AtomicInteger calls = new AtomicInteger();
    fails = () -> calls.incrementAndGet() % 10 == 0;

    for (int round = 0; round < 20; round++) {
      downloads.prefetch(names);
      for (int at = 0, end = random.nextInt(300);
          at < end;
          at += random.nextInt(30) == 0 ? 80 : random.nextInt(3)) {
        assertSame(store.objects().get(names.get(at)), downloads.get(names.get(at)));
      }
    }
  }

  @Test
  void downloadsManyObjectsAtOnceAndReportsItsProgress() throws IOException {
    Phaser together = new Phaser(16);
    fails = () -> together.arriveAndAwaitAdvance() < 0;
    downloads.prefetch(names(16));
    assertNull(downloads.get("log/0"));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
    assertNull(downloads.get("log/1"));
    assertEquals(List.of("reading object 2 of 16 in log/"), messages);
  }

  @Test
  void retriesForTenMinutesButOnlyAStoreThatHasAnswered() throws IOException {
    fails = () -> true;
    assertThrows(IOException.class, () -> downloads.list("log/", ""));
    assertEquals(0, nanos.get());

    fails = () -> false;
    assertNull(downloads.get("log/0"));
    fails = () -> true;
    downloads.prefetch(names(1));
    assertThrows(IOException.class, () -> downloads.get("log/0"));
    assertEquals(10, TimeUnit.NANOSECONDS.toMinutes(nanos.get()));
    assertTrue(messages.contains("the archive is down; retrying for up to 10 minutes"));
  }
}
