package io.oncefs.master.leader.replication;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queues work items without duplicates, and runs a few at a time. An item that cannot be settled
 * yet stays in the queue, and is retried after a delay.
 *
 * <pre>
 *              +---- rest over ---- RESTING
 *              v                       ^
 *   add ---> WAITING ---> UNDER WAY ---+ put off
 *                             |
 *                             +---> settled: gone
 * </pre>
 */
final class RetryQueue<T> {
  private final int max;
  private final int atOnce;
  private final long restNanos;
  private final Consumer<T> begin;
  private final Set<T> waiting = new LinkedHashSet<>();
  private final Set<T> underWay = new HashSet<>();

  /** Since when, the first one first. */
  private final Map<T, Long> resting = new LinkedHashMap<>();

  /**
   * @param max so many are kept in all
   * @param begin is given each whose turn it is, and has it settled or put off in the end
   */
  RetryQueue(int max, int atOnce, long restNanos, Consumer<T> begin) {
    this.max = max;
    this.atOnce = atOnce;
    this.restNanos = restNanos;
    this.begin = begin;
  }

  boolean contains(T each) {
    return waiting.contains(each) || underWay.contains(each) || resting.containsKey(each);
  }

  int size() {
    return waiting.size() + underWay.size() + resting.size();
  }

  Stream<T> all() {
    return Stream.of(waiting, underWay, resting.keySet()).flatMap(Set::stream);
  }

  /** Says whether it is on the agenda now: not if there is no room. */
  boolean add(T each) {
    if (contains(each)) {
      return true;
    }
    if (size() >= max) {
      return false;
    }
    waiting.add(each);
    pump();
    return true;
  }

  /** Makes room: those that rest and are given up do not come back by themselves. */
  Set<T> giveUp(Predicate<T> which) {
    Set<T> given = new HashSet<>(resting.keySet());
    given.removeIf(which.negate());
    resting.keySet().removeAll(given);
    return given;
  }

  void settled(T each) {
    if (underWay.remove(each)) {
      pump();
    }
  }

  void putOff(T each, long nowNanos) {
    if (underWay.remove(each)) {
      resting.put(each, nowNanos);
      pump();
    }
  }

  /** To be called now and then: those that have rested wait for their turn again. */
  void tick(long nowNanos) {
    Iterator<Map.Entry<T, Long>> first = resting.entrySet().iterator();
    while (first.hasNext()) {
      Map.Entry<T, Long> each = first.next();
      if (nowNanos - each.getValue() < restNanos) {
        break;
      }
      first.remove();
      waiting.add(each.getKey());
    }
    pump();
  }

  void clear() {
    waiting.clear();
    underWay.clear();
    resting.clear();
  }

  private void pump() {
    while (underWay.size() < atOnce && !waiting.isEmpty()) {
      T next = waiting.iterator().next();
      waiting.remove(next);
      underWay.add(next);
      begin.accept(next);
    }
  }
}
