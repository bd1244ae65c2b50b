package io.oncefs.peers.compare;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The measurements of one row. Turns with the same index are a pair.
 *
 * @param ourWarmUpSeconds how long OnceFS worked before its first turn
 */
record Result(
    List<Turn> ours, List<Turn> theirs, double ourWarmUpSeconds, double theirWarmUpSeconds) {
  /** Returns the quartiles of the pairs' ratios. A ratio above 1 favours OnceFS. */
  Quartiles ratio() {
    return Quartiles.of(
        IntStream.range(0, ours.size())
            .mapToDouble(pair -> ours.get(pair).slice().rate() / theirs.get(pair).slice().rate()));
  }
}
