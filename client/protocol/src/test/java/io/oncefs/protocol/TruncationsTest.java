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
  void neverOverstatesTheUnchangedLength() {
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
        long reported = truncations.unchangedSince(seen);
        assertTrue(
            count - seen < Truncations.CUTS_MAX / 2 ? reported == exact : reported <= exact,
            seen + " of " + count);
      }
    }
  }
}
