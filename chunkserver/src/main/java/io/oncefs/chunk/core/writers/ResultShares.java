package io.oncefs.chunk.core.writers;

import java.util.Collection;

/**
 * Reduces the results that a writer table keeps. All rows get the same limit, and smaller rows lose
 * nothing. The limit depends only on the rows, so every server that applies the same records drops
 * the same results.
 */
final class ResultShares {
  private ResultShares() {}

  /**
   * Drops the oldest results of the largest rows, until at most {@code most} are left in total.
   *
   * @return how many are left
   */
  static int cut(Collection<WriterEntry> rows, int most) {
    int longest = 0;
    for (WriterEntry each : rows) {
      longest = Math.max(longest, each.results().size());
    }
    int fits = 0;
    int tooMany = longest + 1;
    while (tooMany - fits > 1) {
      int middle = (fits + tooMany) >>> 1;
      if (countWithLimit(rows, middle) <= most) {
        fits = middle;
      } else {
        tooMany = middle;
      }
    }
    for (WriterEntry each : rows) {
      each.results().keepNewest(fits);
    }
    return (int) countWithLimit(rows, fits);
  }

  private static long countWithLimit(Collection<WriterEntry> rows, int share) {
    long sum = 0;
    for (WriterEntry each : rows) {
      sum += Math.min(each.results().size(), share);
    }
    return sum;
  }
}
