package io.oncefs.storage.rocksdb.extent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.Slice;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CrcCombinerTest {
  @Test
  void joinsAndSplitsTheCrcsOfTwoParts() {
    Random random = new Random(3);
    for (int i = 0; i < 1_000; i++) {
      byte[] bytes = new byte[random.nextInt(i < 900 ? 40 : 100_000)];
      random.nextBytes(bytes);
      int cut = random.nextInt(bytes.length + 1);
      int first = Slice.of(bytes).slice(0, cut).crc32c();
      int second = Slice.of(bytes).slice(cut, bytes.length - cut).crc32c();
      int all = Slice.of(bytes).crc32c();
      assertEquals(all, CrcCombiner.joined(first, second, bytes.length - cut));
      assertEquals(second, CrcCombiner.second(first, all, bytes.length - cut));
    }
  }
}
