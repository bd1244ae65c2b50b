package io.oncefs.chunk.core.primary;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.chunk.core.context.ChunkCapacity;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.PrepareContent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one chunk from admission to commit, in LSN order: being built, sent, committed. A
 * batch is committed when every replica has voted for it, and never before.
 */
final class Pipeline {
  /** From this size on, a batch is sent although others are in flight. */
  private static final int WORTH_SENDING_RECORDS = 64;

  private static final int WORTH_SENDING_BYTES = 64 << 10;

  private final ArrayDeque<InflightBatch> building = new ArrayDeque<>();
  private final ArrayDeque<InflightBatch> sent = new ArrayDeque<>();
  private final long[] votedLsn;
  private final long[] votedAtNanos;
  private long sentBytes;
  private long sentRecords;
  private long nextLsn;
  private Position sentEnd = Position.ZERO;
  private Position committedAt = Position.ZERO;
  private long admittedLength;
  private long admittedRecords;
  private long lastPayloadNanos;

  /** The last batch, if it also needs the masters' decision to commit. */
  private @Nullable InflightBatch undecided;

  Pipeline(int replicas, long now) {
    this.votedLsn = new long[replicas];
    this.votedAtNanos = new long[replicas];
    java.util.Arrays.fill(votedAtNanos, now);
  }

  /** Adds batch 0, which takes no records. */
  void addFirstBatch(long now) {
    invariant(nextLsn == 0, "batch 0 is the first");
    building.add(new InflightBatch(0, now));
    nextLsn = 1;
  }

  /** Adds a record to the batch being built, or to a new one, and returns the batch's LSN. */
  long add(IdempotencyRecord record, Slice payload, long now) {
    invariant(undecided == null, "nothing is admitted after an undecided batch");
    InflightBatch batch = building.peekLast();
    if (batch == null || batch.lsn() == 0 || !fits(batch, payload.length())) {
      batch = new InflightBatch(nextLsn++, now);
      building.addLast(batch);
    }
    return add(batch, record, payload, now);
  }

  /** Adds a record as a batch of its own, which does not commit before {@link #decide}. */
  long addUndecided(IdempotencyRecord record, Slice payload, long now) {
    InflightBatch batch = new InflightBatch(nextLsn++, now);
    building.addLast(batch);
    undecided = batch;
    return add(batch, record, payload, now);
  }

  boolean hasUndecided() {
    return undecided != null;
  }

  /** Returns the undecided batch if every replica has voted for it. Otherwise returns null. */
  @Nullable InflightBatch votedUndecided() {
    return undecided != null && allVotedFor(undecided.lsn()) ? undecided : null;
  }

  /** Lets the undecided batch commit. */
  void decide() {
    undecided = null;
  }

  private long add(InflightBatch batch, IdempotencyRecord record, Slice payload, long now) {
    batch.add(record, payload);
    admittedLength += payload.length();
    admittedRecords++;
    if (payload.length() > 0) {
      lastPayloadNanos = now;
    }
    return batch.lsn();
  }

  private static boolean fits(InflightBatch batch, int bytes) {
    return batch.records() < Limits.BATCH_RECORDS_MAX
        && (bytes == 0 || (batch.mayGrow() && bytes < InflightBatch.LARGE_BYTES))
        && (long) batch.bytes() + bytes <= Limits.BATCH_BYTES_MAX;
  }

  /** Holds a reply until the batch at this LSN, which must be in flight, is committed. */
  void await(long lsn, PendingReply waiter) {
    InflightBatch batch = find(building, lsn);
    if (batch == null) {
      batch = find(sent, lsn);
    }
    invariant(batch != null, "no batch is in flight at LSN %s", lsn);
    java.util.Objects.requireNonNull(batch).addWaiter(waiter);
  }

  private static @Nullable InflightBatch find(ArrayDeque<InflightBatch> batches, long lsn) {
    for (Iterator<InflightBatch> newestFirst = batches.descendingIterator();
        newestFirst.hasNext(); ) {
      InflightBatch each = newestFirst.next();
      if (each.lsn() == lsn) {
        return each;
      }
    }
    return null;
  }

  /** Returns the next batch to send, or null. */
  @Nullable InflightBatch nextToSend() {
    return building.peekFirst();
  }

  /** Marks the oldest unsent batch as sent, and returns the position before it. */
  Position send(InflightBatch batch, PrepareContent content, long now) {
    invariant(building.pollFirst() == batch, "batches go out in order");
    Position before = sentEnd;
    invariant(before.lsn() == batch.lsn(), "LSN %s follows %s", batch.lsn(), before);
    sentEnd = batch.markSent(content, before, now);
    sent.addLast(batch);
    sentBytes += batch.bytes();
    sentRecords += batch.records();
    return before;
  }

  /**
   * Records a replica's vote.
   *
   * @return false if the vote is for a batch that was never sent, or has another digest
   */
  boolean vote(int replica, Position prepared, long now) {
    long lsn = prepared.lsn();
    if (lsn <= votedLsn[replica]) {
      return true;
    }
    InflightBatch batch = find(sent, lsn - 1);
    if (batch == null || !batch.after().equals(prepared)) {
      return false;
    }
    votedLsn[replica] = lsn;
    votedAtNanos[replica] = now;
    return true;
  }

  /** Records that all other replicas have voted for everything that was sent. */
  void othersHaveVoted(long now) {
    for (int i = 1; i < votedLsn.length; i++) {
      votedLsn[i] = sentEnd.lsn();
      votedAtNanos[i] = now;
    }
  }

  /**
   * Records the local vote for a direct write, and removes and returns the replies that wait for
   * it.
   */
  List<PendingReply> onLocalVote(long lsn, long now) {
    InflightBatch batch = find(sent, lsn);
    if (batch == null) {
      return List.of();
    }
    batch.markVoted(now);
    return batch.takeWaiting();
  }

  /** Returns when the batch at this LSN was sent, or {@code otherwise} if it is not in flight. */
  long sentNanos(long lsn, long otherwise) {
    InflightBatch batch = find(sent, lsn);
    return batch == null ? otherwise : batch.sentNanos();
  }

  /**
   * Removes and returns the oldest batch if every replica has voted for it. Otherwise returns null.
   */
  @Nullable InflightBatch takeCommitted() {
    InflightBatch oldest = sent.peekFirst();
    if (oldest == null || oldest == undecided || !allVotedFor(oldest.lsn())) {
      return null;
    }
    sent.removeFirst();
    sentBytes -= oldest.bytes();
    sentRecords -= oldest.records();
    invariant(
        oldest.lsn() == committedAt.lsn() && oldest.after().length() >= committedAt.length(),
        "the committed position moves from %s to %s",
        committedAt,
        oldest.after());
    committedAt = oldest.after();
    return oldest;
  }

  /** Whether every replica has batch 0. */
  boolean allHaveFirstBatch() {
    return allVotedFor(0);
  }

  /** Whether every replica has voted for the batch at this LSN. */
  private boolean allVotedFor(long lsn) {
    for (long each : votedLsn) {
      if (each <= lsn) {
        return false;
      }
    }
    return true;
  }

  /** Removes and returns the unsent batches, oldest first. */
  ArrayDeque<InflightBatch> dropUnsent() {
    ArrayDeque<InflightBatch> dropped = new ArrayDeque<>(building);
    building.clear();
    return dropped;
  }

  /** Returns the batches that are admitted and not committed, oldest first. */
  List<InflightBatch> inFlight() {
    List<InflightBatch> all = new ArrayList<>(sent);
    all.addAll(building);
    return all;
  }

  /**
   * Returns the time since which the most overdue vote has been due, or empty if no vote is
   * outstanding. The primary's own replica is not considered: if its disk is slow, a new chunk on
   * it would be slow too.
   */
  OptionalLong voteDueSince() {
    OptionalLong earliest = OptionalLong.empty();
    for (int i = 1; i < votedLsn.length; i++) {
      InflightBatch batch = votedLsn[i] < sentEnd.lsn() ? find(sent, votedLsn[i]) : null;
      if (batch != null) {
        long since = Math.max(batch.sentNanos(), votedAtNanos[i]);
        if (earliest.isEmpty() || since - earliest.getAsLong() < 0) {
          earliest = OptionalLong.of(since);
        }
      }
    }
    return earliest;
  }

  /** Whether a record of this size no longer fits in the chunk. */
  boolean isFull(ChunkDescription chunk, int bytes) {
    return ChunkCapacity.exceedsHardLimit(chunk, admittedLength + bytes, admittedCount() + 1);
  }

  /**
   * Whether the chunk has reached its capacity, and should be sealed once a leader is available.
   */
  boolean isAtCapacity(ChunkDescription chunk) {
    return ChunkCapacity.isAtCapacity(chunk, admittedLength, admittedCount());
  }

  boolean isIdle() {
    return building.isEmpty() && sent.isEmpty();
  }

  /** Whether a batch is large enough to be sent while others are in flight. */
  boolean isWorthSending(InflightBatch batch) {
    return batch.records() >= Math.min(sentRecords, WORTH_SENDING_RECORDS)
        || batch.bytes() >= WORTH_SENDING_BYTES;
  }

  int sentCount() {
    return sent.size();
  }

  /** Returns the bytes of the batches that are sent and not committed. */
  long sentBytes() {
    return sentBytes;
  }

  /** Returns how long ago bytes were last admitted, or -1 if none were. */
  long idleMillis(long now) {
    return admittedLength == 0 ? -1 : Math.max(0, now - lastPayloadNanos) / 1_000_000;
  }

  Position committedAt() {
    return committedAt;
  }

  /** Returns the position after the last batch that was sent. */
  Position sentEnd() {
    return sentEnd;
  }

  /** Returns the LSN of the newest batch, even if it is still being built. */
  long lastLsn() {
    return nextLsn - 1;
  }

  /** Returns the chunk's length, including everything admitted. */
  long admittedLength() {
    return admittedLength;
  }

  /** Returns the number of admitted records or of batches, whichever is greater. */
  long admittedCount() {
    return Math.max(admittedRecords, nextLsn);
  }
}
