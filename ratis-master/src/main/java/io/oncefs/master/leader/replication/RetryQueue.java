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
 *              +--- delay over --- POSTPONED
 *              v                       ^
 *   add ---> WAITING ---> IN FLIGHT ---+ postpone
 *                             |
 *                             +---> settled: removed
 * </pre>
 */
final class RetryQueue<T> {
  private final int max;
  private final int concurrency;
  private final long retryDelayNanos;
  private final Consumer<T> begin;
  private final Set<T> waiting = new LinkedHashSet<>();
  private final Set<T> inFlight = new HashSet<>();

  /** The postponed items with the time of their postponement, oldest first. */
  private final Map<T, Long> postponed = new LinkedHashMap<>();

  /**
   * @param max the most items in all states together
   * @param begin starts work on an item, which must eventually be settled or postponed
   */
  RetryQueue(int max, int concurrency, long retryDelayNanos, Consumer<T> begin) {
    this.max = max;
    this.concurrency = concurrency;
    this.retryDelayNanos = retryDelayNanos;
    this.begin = begin;
  }

  boolean contains(T item) {
    return waiting.contains(item) || inFlight.contains(item) || postponed.containsKey(item);
  }

  int size() {
    return waiting.size() + inFlight.size() + postponed.size();
  }

  Stream<T> all() {
    return Stream.of(waiting, inFlight, postponed.keySet()).flatMap(Set::stream);
  }

  /** Adds an item unless it is already queued. Returns false if the queue is full. */
  boolean add(T item) {
    if (contains(item)) {
      return true;
    }
    if (size() >= max) {
      return false;
    }
    waiting.add(item);
    startWaiting();
    return true;
  }

  /** Removes and returns the postponed items that match. They are not retried. */
  Set<T> evict(Predicate<T> filter) {
    Set<T> evicted = new HashSet<>(postponed.keySet());
    evicted.removeIf(filter.negate());
    postponed.keySet().removeAll(evicted);
    return evicted;
  }

  void settled(T item) {
    if (inFlight.remove(item)) {
      startWaiting();
    }
  }

  void postpone(T item, long nowNanos) {
    if (inFlight.remove(item)) {
      postponed.put(item, nowNanos);
      startWaiting();
    }
  }

  /** Requeues the postponed items whose delay has passed. Call it periodically. */
  void tick(long nowNanos) {
    Iterator<Map.Entry<T, Long>> oldest = postponed.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<T, Long> item = oldest.next();
      if (nowNanos - item.getValue() < retryDelayNanos) {
        break;
      }
      oldest.remove();
      waiting.add(item.getKey());
    }
    startWaiting();
  }

  void clear() {
    waiting.clear();
    inFlight.clear();
    postponed.clear();
  }

  private void startWaiting() {
    while (inFlight.size() < concurrency && !waiting.isEmpty()) {
      T next = waiting.iterator().next();
      waiting.remove(next);
      inFlight.add(next);
      begin.accept(next);
    }
  }
}
