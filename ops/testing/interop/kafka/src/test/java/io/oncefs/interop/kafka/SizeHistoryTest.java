package io.oncefs.interop.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.interop.kafka.SizeHistory.Size;
import io.oncefs.interop.kafka.SizeHistory.Unit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SizeHistoryTest {
  @Test
  void onlyTheSizesThatGrowAfterTheWarmUpAreReported() {
    SizeHistory history = new SizeHistory(20);
    for (long i = -20; i < 60; i++) {
      Map<Size, Long> sample = new HashMap<>();
      sample.put(new Size("level", Unit.ITEMS), 100 * Math.min(i + 20, 15));
      sample.put(new Size("sawtooth", Unit.ITEMS), 100 * ((i + 20) % 5));
      sample.put(new Size("leak", Unit.ITEMS), 1_000 + 10 * i);
      sample.put(new Size("tiny", Unit.ITEMS), i / 40);
      if (i >= 40) {
        sample.put(new Size("late", Unit.BYTES), 1L << 20);
      }
      history.add(sample);
    }
    assertEquals(List.of("late: 0, 0, 1048576", "leak: 1095, 1295, 1495"), history.growing());
    assertEquals(List.of("tiny: 0, 0, 1"), history.excused());
  }

  @Test
  void scatterExcusesAQueueButNotALeakBeneathIt() {
    SizeHistory history = new SizeHistory(0);
    for (long i = 0; i < 60; i++) {
      long queued = i % 13 == 0 ? 200 : 0;
      history.add(
          Map.of(
              new Size("queue", Unit.ITEMS),
              i == 45 || i == 48 ? 200 : queued,
              new Size("leak", Unit.ITEMS),
              queued + 10 * i));
    }
    assertEquals(List.of("leak: 115, 315, 505"), history.growing());
    assertEquals(List.of("queue: 20, 20, 30"), history.excused());
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 50, 110})
  void scatterDoesNotExcuseATableThatDoubles(long scatter) {
    assertEquals(List.of("table: 113, 212, 241"), scattered(scatter, 113, 212, 241).growing());
  }

  @Test
  void aGrowthThatEachStepHidesInTheScatterAddsUp() {
    assertEquals(List.of("table: 200, 260, 320"), scattered(40, 200, 260, 320).growing());
  }

  @Test
  void scatterExcusesALevelTable() {
    SizeHistory history = scattered(50, 190, 212, 241);
    assertEquals(List.of(), history.growing());
    assertEquals(List.of("table: 190, 212, 241"), history.excused());
  }

  @Test
  void aQueueThatFallsBackMayDoubleByChance() {
    SizeHistory history = new SizeHistory(0);
    for (int i = 0; i < 30; i++) {
      history.add(
          Map.of(new Size("queue", Unit.ITEMS), i % 10 == 4 || i == 21 || i == 27 ? 210L : 10L));
    }
    assertEquals(List.of(), history.growing());
    assertEquals(List.of("queue: 30, 30, 70"), history.excused());
  }

  /** Returns ten samples for each mean, which are above and below it in turn. */
  private static SizeHistory scattered(long scatter, long... means) {
    SizeHistory history = new SizeHistory(0);
    for (long mean : means) {
      for (int i = 0; i < 10; i++) {
        history.add(
            Map.of(new Size("table", Unit.ITEMS), mean + (i % 2 == 0 ? scatter : -scatter)));
      }
    }
    return history;
  }
}
