package io.oncefs.chunk.core.replica;

import io.oncefs.common.Position;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the committed position of a replica and the prepared positions above it, one for each
 * batch in flight. With them, a committed LSN is converted to a length and a seal is checked
 * against its digest without reading the disk.
 */
final class CommittedPrefix {
  private final ArrayDeque<Position> above;
  private Position committedAt;

  CommittedPrefix(Position committedAt, List<Position> above) {
    this.committedAt = committedAt;
    this.above = new ArrayDeque<>(above);
  }

  void add(Position prepared) {
    above.addLast(prepared);
  }

  /** Marks everything below this LSN as committed. */
  void raise(long lsn) {
    Position next = above.peekFirst();
    while (next != null && next.lsn() <= lsn) {
      committedAt = next;
      above.removeFirst();
      next = above.peekFirst();
    }
  }

  /** Removes the positions above this LSN. */
  void cutAbove(long lsn) {
    Position last = above.peekLast();
    while (last != null && last.lsn() > lsn) {
      above.removeLast();
      last = above.peekLast();
    }
  }

  long committed() {
    return committedAt.lsn();
  }

  /** Returns the committed length. */
  long length() {
    return committedAt.length();
  }

  /** Returns the position at this LSN, or null if it is unknown or below the committed one. */
  @Nullable Position at(long lsn) {
    if (lsn == committedAt.lsn()) {
      return committedAt;
    }
    Iterator<Position> upwards = above.iterator();
    while (upwards.hasNext()) {
      Position each = upwards.next();
      if (each.lsn() == lsn) {
        return each;
      }
    }
    return null;
  }
}
