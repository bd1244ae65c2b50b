package io.oncefs.ops.gateway.stream;

import io.oncefs.ops.gateway.store.Caller;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * The files that are being followed. Each caller has its own tails, so the cluster checks every
 * user's permissions.
 */
public final class SharedTails {
  private record Key(Caller caller, OffsetSpace offsets) {}

  /** A reader's use of a tail. It must be ended once. */
  public record Subscription(SharedTail tail, Runnable end) {}

  private final Executor executor;
  private final MemoryBudget budget;
  private final Map<Long, Map<Key, SharedTail>> byFile = new HashMap<>();

  /**
   * Creates an empty set.
   *
   * @param executor runs the readers' callbacks
   */
  public SharedTails(Executor executor, MemoryBudget budget) {
    this.executor = executor;
    this.budget = budget;
  }

  /**
   * Subscribes to a stream without blocking.
   *
   * @param last a piece that was read from this file
   */
  public synchronized Subscription subscribe(StreamFile stream, Piece last) throws IOException {
    StreamOffset from = last.next;
    Key key = new Key(stream.caller(), last.offsets);
    SharedTail known = byFile.getOrDefault(from.file(), Map.of()).get(key);
    boolean isNew = known == null || known.isBroken();
    SharedTail tail =
        isNew
            ? new SharedTail(
                stream.channel().follow(from.position()),
                last.offsets,
                from.position(),
                executor,
                budget)
            : Objects.requireNonNull(known);
    tail.addReaders(1);
    if (isNew) {
      byFile.computeIfAbsent(from.file(), file -> new HashMap<>()).put(key, tail);
      tail.follow();
    }
    return new Subscription(tail, () -> unsubscribe(from.file(), key, tail));
  }

  private synchronized void unsubscribe(long file, Key key, SharedTail tail) {
    if (tail.addReaders(-1) > 0) {
      return;
    }
    tail.follower.close();
    Map<Key, SharedTail> ofFile = byFile.get(file);
    if (ofFile != null && ofFile.remove(key, tail) && ofFile.isEmpty()) {
      byFile.remove(file);
    }
  }

  /**
   * Tells the tails of a file that this gateway has changed it, so that they do not wait to poll.
   */
  public synchronized void onChange(long file) {
    byFile.getOrDefault(file, Map.of()).values().forEach(each -> each.follower.checkNow());
  }
}
