package io.oncefs.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordEndsTest {
  @Test
  void theEndsThatHoldAreThoseOfTheWritesThatSurviveTruncations() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      byte[] file = new byte[10_000];
      int length = 0;
      RecordEnds ends = RecordEnds.NONE;
      List<Long> expected = new ArrayList<>();
      for (int step = 0; step < 30; step++) {
        int start = random.nextInt(5) == 0 ? random.nextInt(length + 1) : length;
        expected.removeIf(each -> each > start);
        length = start;
        LastBytes last = new LastBytes();
        for (int writes = random.nextInt(4); writes > 0; writes--) {
          int count = random.nextInt(50);
          for (int i = 0; i < count; i++) {
            file[length + i] = (byte) (random.nextInt(20) == 0 ? '\n' : 'A' + step);
          }
          last.add(file, length, count);
          length += count;
        }
        if (length > start && file[length - 1] != '\n') {
          expected.add((long) length);
        }
        ends = RecordEnds.parse(ends.then(length, Slice.of(last.toBytes())).value());
        assertEquals(expected, holding(ends, Slice.of(file, 0, length)), "seed " + seed);
      }
    }
  }

  private static List<Long> holding(RecordEnds ends, Slice file) {
    return ends.ends().stream()
        .filter(each -> each.offset() <= file.length())
        .filter(each -> each.follows(file.slice((int) each.offset() - each.count(), each.count())))
        .map(RecordEnds.End::offset)
        .toList();
  }

  @Test
  void theOldestEndIsForgotten() {
    RecordEnds ends = RecordEnds.NONE;
    for (int offset = 1; offset <= RecordEnds.ENDS_MAX + 1; offset++) {
      ends = ends.then(offset, Slice.of(new byte[1]));
    }

    assertEquals(RecordEnds.ENDS_MAX, ends.ends().size());
    assertEquals(2, ends.ends().get(0).offset());
  }

  @Test
  void malformedAndUnorderedEndsAreIgnored() {
    Slice value = Slice.of("x 5:1:7 4:1:7 -9:1:7 99999999999999999999:1:7 8:1".getBytes(UTF_8));

    assertEquals(List.of(new RecordEnds.End(5, 1, 7)), RecordEnds.parse(value).ends());
  }
}
