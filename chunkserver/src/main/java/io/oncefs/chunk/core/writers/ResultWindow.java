package io.oncefs.chunk.core.writers;

import io.oncefs.common.Limits;
import io.oncefs.protocol.RecordedResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of one writer that its client has not acknowledged yet. It is a ring buffer in
 * sequence order, which keeps the newest {@link Limits#WRITER_WINDOW_MAX} results.
 */
public final class ResultWindow {
  private static final int FIRST_CAPACITY = 4;

  /** Memory is accounted by results, so the buffer must shrink after a burst. */
  private static final int SLOTS_PER_RESULT_MAX = 4;

  private @Nullable RecordedResult[] ring = new @Nullable RecordedResult[FIRST_CAPACITY];
  private int head;
  private int size;

  void add(RecordedResult result) {
    if (size == Limits.WRITER_WINDOW_MAX) {
      removeOldest();
    } else if (size == ring.length) {
      resize(ring.length * 2);
    }
    ring[(head + size) & (ring.length - 1)] = result;
    size++;
  }

  /** Drops every result up to and including this sequence. */
  void dropThrough(long sequence) {
    while (size > 0 && at(0).sequence() <= sequence) {
      removeOldest();
    }
    if (ring.length > SLOTS_PER_RESULT_MAX * Math.max(FIRST_CAPACITY, size)) {
      shrink();
    }
  }

  /** Drops all but the newest results, and shrinks the buffer. */
  void keepNewest(int count) {
    if (size > count) {
      while (size > count) {
        removeOldest();
      }
      shrink();
    }
  }

  private void shrink() {
    resize(Math.max(FIRST_CAPACITY, Integer.highestOneBit(Math.max(1, size * 2 - 1))));
  }

  int capacity() {
    return ring.length;
  }

  int size() {
    return size;
  }

  /** Returns the result of this sequence, or null if it is not in the window. */
  public @Nullable RecordedResult find(long sequence) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      RecordedResult candidate = at(middle);
      if (candidate.sequence() == sequence) {
        return candidate;
      }
      if (candidate.sequence() < sequence) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return null;
  }

  /**
   * Whether this sequence would be in the window if it had been recorded. It must not exceed the
   * writer's last sequence.
   */
  public boolean covers(long sequence) {
    return size > 0 && sequence >= at(0).sequence();
  }

  List<RecordedResult> toList() {
    List<RecordedResult> list = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      list.add(at(i));
    }
    return list;
  }

  private RecordedResult at(int index) {
    RecordedResult result = ring[(head + index) & (ring.length - 1)];
    if (result == null) {
      throw new IndexOutOfBoundsException(index);
    }
    return result;
  }

  private void removeOldest() {
    ring[head] = null;
    head = (head + 1) & (ring.length - 1);
    size--;
  }

  private void resize(int capacity) {
    @Nullable RecordedResult[] other = new @Nullable RecordedResult[capacity];
    for (int i = 0; i < size; i++) {
      other[i] = at(i);
    }
    ring = other;
    head = 0;
  }
}
