package io.oncefs.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.FileLayout.Truncations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TruncationsTest {
  @Test
  void aReaderIsNeverToldThatMoreIsUnchangedThanIs() {
    SplittableRandom random = new SplittableRandom(1);
    List<Long> lengths = new ArrayList<>();
    Truncations truncations = Truncations.NONE;
    for (int count = 1; count <= 200; count++) {
      lengths.add(count * 10L - random.nextInt(10) * (random.nextInt(8) == 0 ? 3L : 0L));
      truncations = truncations.then(lengths.get(count - 1));

      assertEquals(count, truncations.count());
      assertTrue(truncations.cuts().size() <= Truncations.CUTS_MAX);
      assertEquals(Long.MAX_VALUE, truncations.unchangedSince(count));
      for (int seen = 0; seen < count; seen++) {
        long exact = Collections.min(lengths.subList(seen, count));
        long told = truncations.unchangedSince(seen);
        assertTrue(
            count - seen < Truncations.CUTS_MAX / 2 ? told == exact : told <= exact,
            seen + " of " + count);
      }
    }
  }
}
