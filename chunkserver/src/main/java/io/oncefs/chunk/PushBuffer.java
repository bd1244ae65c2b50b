package io.oncefs.chunk;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.protocol.PushedPart;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parts that clients have pushed, until a round takes them. Losing one is always safe,
 * because its client then sends it again. Thread-safe.
 *
 * <pre>
 * from     event                                     to
 * (none)   a client pushes it                        waiting
 * (none)   another server forwards it                claimed
 * waiting  the leader claims it                      claimed
 * waiting  another part needs its room               (none)
 * either   it is stored, moved, discarded or expired (none)
 * </pre>
 */
final class PushBuffer {
  /** A part expires this long after its push or its last claim. */
  static final long EXPIRY_NANOS = 15_000_000_000L;

  /** A part that has waited this long may be a dead client's, so it gives way to any other. */
  static final long STALE_NANOS = 5_000_000_000L;

  /** The least that a part counts for, which bounds their number. */
  static final int COST_MIN = 4 << 10;

  /** Only the user who has pushed a part can name it. */
  record OwnedPart(String user, PushedPart part) {
    long cost() {
      return Math.max(COST_MIN, part.length());
    }
  }

  private record Held(Slice bytes, long sinceNanos, boolean claimed) {}

  private final Clock clock;
  private final long bytesMax;

  /** Ordered by {@link Held#sinceNanos}. */
  private final Map<OwnedPart, Held> parts = new LinkedHashMap<>();

  /** The cost of the parts of each user who has any. */
  private final Map<String, Long> bytesByUser = new HashMap<>();

  /** The cost of all parts. It never exceeds {@link #bytesMax}. */
  private long bytes;

  PushBuffer(Clock clock, long bytesMax) {
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  /** Keeps a part, or returns false if there is no room. A repeated push does not end a claim. */
  synchronized boolean add(OwnedPart key, Slice content, boolean claimed) {
    expire();
    if (!parts.containsKey(key)) {
      makeRoom(key, claimed);
      if (bytes + key.cost() > bytesMax) {
        return false;
      }
      parts.put(key, new Held(content, clock.nanos(), false));
      count(key.user(), key.cost());
    }
    return !claimed || claim(key) != null;
  }

  /** A waiting part gives way if it is stale, if its user holds more, or to a claimed part. */
  private void makeRoom(OwnedPart added, boolean claimed) {
    Iterator<Map.Entry<OwnedPart, Held>> oldestFirst = parts.entrySet().iterator();
    while (bytes + added.cost() > bytesMax && oldestFirst.hasNext()) {
      Map.Entry<OwnedPart, Held> each = oldestFirst.next();
      OwnedPart key = each.getKey();
      if (!each.getValue().claimed()
          && (claimed
              || clock.nanos() - each.getValue().sinceNanos() >= STALE_NANOS
              || bytesOf(key.user()) - key.cost() >= bytesOf(added.user()) + added.cost())) {
        oldestFirst.remove();
        count(key.user(), -key.cost());
      }
    }
  }

  /** Reserves a part until it expires, and returns its bytes; null if it is missing. */
  synchronized @Nullable Slice claim(OwnedPart key) {
    expire();
    Held held = parts.remove(key);
    if (held == null) {
      return null;
    }
    parts.put(key, new Held(held.bytes(), clock.nanos(), true));
    return held.bytes();
  }

  synchronized void remove(OwnedPart key) {
    if (parts.remove(key) != null) {
      count(key.user(), -key.cost());
    }
  }

  synchronized void expire() {
    while (!parts.isEmpty()
        && clock.nanos() - parts.values().iterator().next().sinceNanos() >= EXPIRY_NANOS) {
      remove(parts.keySet().iterator().next());
    }
  }

  synchronized long bytes() {
    return bytes;
  }

  private long bytesOf(String user) {
    return bytesByUser.getOrDefault(user, 0L);
  }

  private void count(String user, long change) {
    bytes += change;
    bytesByUser.put(user, bytesOf(user) + change);
    bytesByUser.remove(user, 0L);
    Checks.invariant(
        bytes <= bytesMax && (bytes == 0) == parts.isEmpty(),
        "%s pushed parts count for %s bytes",
        parts.size(),
        bytes);
  }
}
