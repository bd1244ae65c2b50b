package io.oncefs.chunk.core.primary;

import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.PrepareContent;
import java.util.ArrayList;
import java.util.List;

/** One batch between admission and commit, with the replies that wait for it. */
final class InflightBatch {
  /** The size from which a batch is sent and stored on its own. */
  static final int LARGE_BYTES = 256 << 10;

  private final long lsn;
  private final long admittedNanos;
  private final List<IdempotencyRecord> records = new ArrayList<>();
  private final List<Slice> payloads = new ArrayList<>();
  private final List<PendingReply> waiting = new ArrayList<>();
  private int bytes;
  private long sentNanos;
  private long votedNanos;
  private Position after = Position.ZERO;

  InflightBatch(long lsn, long admittedNanos) {
    this.lsn = lsn;
    this.admittedNanos = admittedNanos;
  }

  void add(IdempotencyRecord record, Slice payload) {
    records.add(record);
    if (payload.length() > 0) {
      payloads.add(payload);
      bytes += payload.length();
    }
  }

  void addWaiter(PendingReply waiter) {
    waiting.add(waiter);
  }

  /**
   * Builds the batch to send. This is the only time that the bytes are copied between the network
   * and the disk.
   */
  Batch batch() {
    if (payloads.size() == 1) {
      return new Batch(records, payloads.get(0));
    }
    byte[] payload = new byte[bytes];
    int at = 0;
    for (Slice each : payloads) {
      each.copyTo(payload, at);
      at += each.length();
    }
    return new Batch(records, Slice.of(payload));
  }

  Position markSent(PrepareContent content, Position before, long now) {
    after = content.after(before);
    sentNanos = now;
    payloads.clear();
    return after;
  }

  long lsn() {
    return lsn;
  }

  int bytes() {
    return bytes;
  }

  boolean isLarge() {
    return bytes >= LARGE_BYTES;
  }

  /**
   * Whether more bytes may be added. A single large record stays alone, because adding to it would
   * copy it.
   */
  boolean mayGrow() {
    return !isLarge() || payloads.size() > 1;
  }

  int records() {
    return records.size();
  }

  long admittedNanos() {
    return admittedNanos;
  }

  long sentNanos() {
    return sentNanos;
  }

  /** Returns the chunk's position after this batch. Valid once the batch was sent. */
  Position after() {
    return after;
  }

  /** Records the vote for a batch that commits later: a direct write, or an undecided batch. */
  void markVoted(long now) {
    votedNanos = now;
  }

  /**
   * Returns the approximate time at which all replicas had voted, or {@code now} if none was
   * recorded.
   */
  long votedNanos(long now) {
    return votedNanos == 0 ? now : votedNanos;
  }

  List<PendingReply> takeWaiting() {
    List<PendingReply> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }

  List<PendingReply> waiting() {
    return waiting;
  }
}
