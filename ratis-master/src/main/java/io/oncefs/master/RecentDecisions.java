package io.oncefs.master;

import io.oncefs.master.model.LoggedDecision;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the last decisions that this master has applied in memory, for operators. Thread-safe. */
final class RecentDecisions {

  private static final int MAX = 1_000;

  private final Deque<LoggedDecision> newestFirst = new ArrayDeque<>();

  synchronized void add(LoggedDecision decision) {
    newestFirst.addFirst(decision);
    if (newestFirst.size() > MAX) {
      newestFirst.removeLast();
    }
  }

  synchronized List<LoggedDecision> list() {
    return List.copyOf(newestFirst);
  }
}
