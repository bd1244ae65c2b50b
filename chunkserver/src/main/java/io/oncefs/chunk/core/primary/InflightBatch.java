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
  /** What is worth a message and a place in a table file of its own. */
  static final int LARGE_BYTES = 256 << 10;

  private final long lsn;
  private final long admittedNanos;
  private final List<IdempotencyRecord> records = new ArrayList<>();
  private final List<Slice> pieces = new ArrayList<>();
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
      pieces.add(payload);
      bytes += payload.length();
    }
  }

  void wait(PendingReply waiter) {
    waiting.add(waiter);
  }

  /** The batch as it goes out: the only copy of the bytes between the wire and the disk. */
  Batch batch() {
    if (pieces.size() == 1) {
      return new Batch(records, pieces.get(0));
    }
    byte[] payload = new byte[bytes];
    int at = 0;
    for (Slice each : pieces) {
      each.copyTo(payload, at);
      at += each.length();
    }
    return new Batch(records, Slice.of(payload));
  }

  Position sent(PrepareContent content, Position before, long now) {
    after = content.after(before);
    sentNanos = now;
    pieces.clear();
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

  /** A large record stays alone: to join it to others would copy its bytes, and save nothing. */
  boolean mayGrow() {
    return !isLarge() || pieces.size() > 1;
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

  /** Where the chunk stands with this batch, once it was sent. */
  Position after() {
    return after;
  }

  /** The primary has voted, and will hear later when the others had. */
  void voted(long now) {
    votedNanos = now;
  }

  /**
   * About when all had voted.
   *
   * @param now when that is known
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
