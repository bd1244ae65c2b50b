package io.oncefs.wire.codec;

import io.oncefs.common.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Groups consecutive records of one writer into runs. The first record is encoded in full, and the
 * others only by their length and checksum. That saves two objects per record at each end.
 */
final class RecordRunCodec {
  private RecordRunCodec() {}

  /**
   * Gives the longest runs, in order; none is empty.
   *
   * @param follows whether the second can be told from the first, right before it
   */
  static <V> void write(List<V> all, BiPredicate<V, V> follows, Consumer<List<V>> run) {
    int first = 0;
    for (int end = 1; end <= all.size(); end++) {
      if (end == all.size() || !follows.test(all.get(end - 1), all.get(end))) {
        run.accept(all.subList(first, end));
        first = end;
      }
    }
  }

  /**
   * All that the runs hold; no more than a batch may.
   *
   * @param followers of a run: how many it holds beside its first
   * @param reading adds all of a run
   */
  static <M, V> List<V> read(
      int minimum,
      String what,
      List<M> runs,
      ToIntFunction<M> followers,
      BiConsumer<M, List<V>> reading) {
    long count = runs.size();
    for (M run : runs) {
      count += followers.applyAsInt(run);
    }
    List<V> all =
        new ArrayList<>(
            (int)
                FieldChecks.within(minimum, Limits.BATCH_RECORDS_MAX, "number of " + what, count));
    runs.forEach(run -> reading.accept(run, all));
    return all;
  }
}
