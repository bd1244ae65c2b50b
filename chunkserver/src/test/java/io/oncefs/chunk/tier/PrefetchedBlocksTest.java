package io.oncefs.chunk.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrefetchedBlocksTest {
  private static final ImageId IMAGE = new ImageId(new ChunkId(1), 1);
  private static final int BLOCK = 10_000;
  private static final int ROOM = 6;

  private final SimScheduler scheduler = new SimScheduler(1);
  private final PrefetchedBlocks blocks =
      new PrefetchedBlocks(
          new SimHost(scheduler, new FailOnFault()).clock(), ROOM * BLOCK + BLOCK / 2);
  private final byte[] object = new byte[20 * BLOCK];
  private final List<Integer> downloaded = new ArrayList<>();

  PrefetchedBlocksTest() {
    new SplittableRandom(1).nextBytes(object);
  }

  private static List<Section> sections(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(i -> new Section((long) i * BLOCK, BLOCK, 0))
        .toList();
  }

  private void get(long offset, int length, int blockBytes, BucketClient.BlockReceiver receiver) {
    for (int at = (int) offset; at < offset + length; at += blockBytes) {
      downloaded.add(at / BLOCK);
      receiver.accept(at, Slice.of(object, at, blockBytes));
    }
  }

  private Slice take(int block) {
    return blocks.take(IMAGE, (long) block * BLOCK, BLOCK);
  }

  private Slice expected(int block) {
    return Slice.of(object, block * BLOCK, BLOCK);
  }

  @Test
  void behavesLikeABoundedSetOfBlocks() throws IOException {
    SplittableRandom random = new SplittableRandom(2);
    Set<Integer> model = new HashSet<>();
    for (int step = 0; step < 2_000; step++) {
      int first = random.nextInt(16);
      if (random.nextInt(4) > 0) {
        assertEquals(model.remove(first) ? expected(first) : null, take(first));
        continue;
      }
      int cached = random.nextInt(20);
      List<Integer> run =
          IntStream.range(first, first + 4)
              .boxed()
              .dropWhile(each -> each == cached || model.contains(each))
              .takeWhile(each -> each != cached && !model.contains(each))
              .limit(ROOM - model.size())
              .toList();
      downloaded.clear();
      blocks.download(
          IMAGE, sections(first, 4), each -> each.offset() == (long) cached * BLOCK, this::get);
      assertEquals(run, downloaded);
      model.addAll(run);
    }
  }

  @Test
  void aFailedDownloadKeepsWhatHasArrivedAndFreesTheRest() throws IOException {
    assertThrows(
        IOException.class,
        () ->
            blocks.download(
                IMAGE,
                sections(0, ROOM),
                each -> false,
                (offset, length, blockBytes, receiver) -> {
                  get(offset, BLOCK, blockBytes, receiver);
                  receiver.accept(BLOCK, Slice.of(object, BLOCK, 7));
                  throw new IOException("the response ended early");
                }));
    assertEquals(expected(0), take(0));
    blocks.download(IMAGE, sections(10, ROOM), each -> false, this::get);
    assertEquals(expected(9 + ROOM), take(9 + ROOM));
    assertNull(take(1));
  }

  @Test
  void abandonedBlocksMakeAsMuchRoomAsIsNeeded() throws IOException {
    blocks.download(IMAGE, sections(0, ROOM), each -> false, this::get);
    scheduler.after(6_000_000_000L, () -> {});
    scheduler.step();
    blocks.download(IMAGE, sections(10, 1), each -> false, this::get);
    assertEquals(expected(10), take(10));
    assertNull(take(0));
    assertEquals(expected(1), take(1));
  }
}
