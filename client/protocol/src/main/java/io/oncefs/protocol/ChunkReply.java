package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.TierUpload;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A chunkserver's reply. Any request may be answered with {@link Refused}. */
public sealed interface ChunkReply {

  /** Describes this reply for people, when it is not the one that the caller needs. */
  default String describe() {
    return "the chunkserver gave an unexpected answer";
  }

  /**
   * Answers {@code Append} with the outcomes of its leading records, all of which are committed.
   *
   * @param rejection why the records after {@code outcomes} were not accepted; null if all were
   * @param turn the chunk's position if the writer is granted the next LSN for a direct write;
   *     otherwise null. The writer must use or {@linkplain ChunkRequest.ReturnTurn return} the
   *     grant soon, because all other requests wait.
   */
  record Appended(
      List<AppendOutcome> outcomes, @Nullable Refused rejection, @Nullable Position turn)
      implements ChunkReply {
    public Appended {
      outcomes = List.copyOf(outcomes);
    }

    public Appended(List<AppendOutcome> outcomes, @Nullable Refused rejection) {
      this(outcomes, rejection, null);
    }

    /** Returns this reply with a grant of the next LSN. */
    public Appended withTurn(Position committedAt) {
      return new Appended(outcomes, rejection, committedAt);
    }
  }

  /**
   * The committed outcome of one append.
   *
   * @param offset the file offset of its first byte; for {@link Kind#PRECONDITION_FAILED}, the
   *     file's length at that time
   */
  record AppendOutcome(Kind kind, long sequence, long offset, int length) {
    /** The kinds of outcome. */
    public enum Kind {
      COMMITTED,
      /** The record was already stored. The offset is the original one. */
      DUPLICATE,
      /**
       * The file had another length. This is recorded, so that every retry gets the same outcome.
       */
      PRECONDITION_FAILED,
      /**
       * The sequence is at or below the writer's last one, but its row no longer has the result.
       * The client searches the chunks with {@link ChunkRequest.FindRecords}. If it is in none, it
       * was never recorded.
       */
      OLDER_THAN_ROW
    }
  }

  /**
   * Answers {@code OpenWriter}, once the result is committed.
   *
   * @param granted whether {@code row.epoch()} now belongs to the caller. If not, {@code row} shows
   *     the current holder.
   */
  record WriterOpened(boolean granted, WriterRow row) implements ChunkReply {}

  /**
   * Answers {@code ListWriters} with committed state.
   *
   * @param rows the rows, without their results
   * @param next where the next page begins; null if this is the last one
   */
  record WriterPage(List<WriterRow> rows, @Nullable WriterId next) implements ChunkReply {
    public WriterPage {
      rows = List.copyOf(rows);
    }
  }

  /**
   * Answers {@code Prepare}, {@code PrepareParts}, and the {@code Append} of a direct write.
   * Everything below {@code prepared} is durable on this replica.
   *
   * @param turn whether the grant is renewed for the next LSN. Only a primary sets it.
   */
  record Vote(Position prepared, boolean turn) implements ChunkReply {
    public Vote(Position prepared) {
      this(prepared, false);
    }
  }

  /**
   * Answers {@code Fence}. The replica accepts no further prepares.
   *
   * @param prepared the replica's position when the fence was stored, or where it was sealed
   * @param committed the highest LSN that it knows to be committed
   * @param appendedMillis the server's wall clock when it last stored bytes of the chunk; 0 if it
   *     does not know
   * @param beforeUndecided the position before the last batch, if that holds parts of transactions
   *     and is not known to be committed; otherwise null
   * @param times when this process stored the bytes, as far as it knows
   */
  record Fenced(
      StoreId store,
      Generation generation,
      boolean sealed,
      Position prepared,
      long committed,
      long appendedMillis,
      @Nullable Position beforeUndecided,
      TimeMarks times)
      implements ChunkReply {
    public Fenced(
        StoreId store, Generation generation, boolean sealed, Position prepared, long committed) {
      this(store, generation, sealed, prepared, committed, 0, null, TimeMarks.NONE);
    }
  }

  /**
   * Answers {@code OpenChunk}, {@code CommitNotice}, {@code CommitParts}, {@code CloseWriter},
   * {@code RemoveWriter} and {@code ReturnTurn}. It also answers {@code Sealed} once the replica is
   * sealed there, and {@code Verify} if the replica is intact.
   */
  record Done() implements ChunkReply {}

  /** Answers {@code FetchWriters}. */
  record Writers(WriterTable table) implements ChunkReply {}

  /**
   * Answers {@code FindRecords}.
   *
   * @param complete whether no further record matches, among those that this replica knows to be
   *     committed
   * @param sealed whether the replica is sealed. It then knows all commits, so a missing record is
   *     not in the chunk.
   * @param nextLsn the LSN at which to continue; no further match lies below it
   * @param placeholders the sequences of those results that are {@linkplain
   *     IdempotencyRecord#isPlaceholder placeholders}
   * @param inherited the writer's last sequence when the chunk was opened; 0 if it had none, or if
   *     the server was not asked
   */
  record FoundRecords(
      List<RecordedResult> results,
      boolean complete,
      boolean sealed,
      long nextLsn,
      List<Long> placeholders,
      long inherited)
      implements ChunkReply {
    public FoundRecords {
      results = List.copyOf(results);
      placeholders = List.copyOf(placeholders);
    }
  }

  /**
   * Answers {@code CommittedLength}.
   *
   * @param length the committed bytes of the chunk
   * @param idleMillis how long ago bytes were last appended to it; -1 if none were
   * @param appendedMillis the server's wall clock at that append; 0 if there was none
   * @param times when the committed bytes were stored, if that was requested
   */
  record CommittedTo(long length, long idleMillis, long appendedMillis, TimeMarks times)
      implements ChunkReply {
    public CommittedTo(long length) {
      this(length, -1, 0, TimeMarks.NONE);
    }
  }

  /**
   * Answers {@code Read}.
   *
   * @param bytes the bytes from the requested offset. They may be fewer than requested, and are
   *     empty at the end.
   * @param committedLength how much of the chunk this replica may serve
   * @param sealed whether that length is final
   */
  record ReadBytes(Slice bytes, int crc32c, long committedLength, boolean sealed)
      implements ChunkReply {}

  /**
   * Answers {@code FetchBatches}.
   *
   * @param before the position at which the first batch begins
   * @param first batch 0, if it was requested; {@code batches} then follow it
   */
  record Batches(Position before, @Nullable FirstBatch first, List<Batch> batches)
      implements ChunkReply {
    public Batches {
      batches = List.copyOf(batches);
    }

    /** Returns the position after the last batch. */
    public Position end() {
      Position at = first == null ? before : first.after(before);
      for (Batch each : batches) {
        at = each.after(at);
      }
      return at;
    }
  }

  /**
   * Answers {@code ListImages}, {@code UploadImage} and a partial {@code DeleteImages}.
   *
   * @param next where the next page starts; empty if this is the last one
   * @param refusal why the bucket refuses to serve the first listed object, or to delete one that
   *     is not listed; empty if it has refused nothing
   */
  record Images(List<StoredImage> images, String next, String refusal) implements ChunkReply {
    public Images {
      images = List.copyOf(images);
    }
  }

  /**
   * Answers {@code InspectBucket} and {@code ListTierCredentials}.
   *
   * @param uploads for {@code ListTierCredentials}, the latest upload to each location of a tier.
   */
  record Texts(List<String> texts, List<TierUpload> uploads) implements ChunkReply {
    public Texts {
      texts = List.copyOf(texts);
      uploads = List.copyOf(uploads);
    }
  }

  /** Answers {@code DescribeImage}. */
  record Encoding(ImageEncoding encoding) implements ChunkReply {}

  /** An image in a bucket, with the size of its object. */
  record StoredImage(ImageId id, long bytes) {}

  /** Answers {@code EncodeImage} and {@code RecoverStripe}. */
  record Stripe(ImageLocation image) implements ChunkReply {}

  /** Answers {@code Inspect}. */
  record Inspected(
      ReplicaState state, Position prepared, long committed, @Nullable ChunkDescription description)
      implements ChunkReply {}

  /** Answers {@code ListReplicas}. */
  record Replicas(List<ReplicaSummary> replicas, boolean complete) implements ChunkReply {
    public Replicas {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * Answers {@code ListReplicas} with {@link RangeDigests}.
   *
   * @param byRange the digests, without those of empty ranges
   * @param unsealed the replicas that the digests do not cover
   * @param endRange the first range after this page, or {@link RangeDigests#NO_END}
   */
  record Digests(SortedMap<Long, Long> byRange, List<ReplicaSummary> unsealed, long endRange)
      implements ChunkReply {
    public Digests {
      byRange = Collections.unmodifiableSortedMap(new TreeMap<>(byRange));
      unsealed = List.copyOf(unsealed);
    }
  }

  /**
   * One replica in a list.
   *
   * @param described whether the server has the chunk's description. If not, it has only a fence or
   *     a seal.
   * @param fragment null unless the chunk is a fragment
   */
  record ReplicaSummary(
      ChunkId chunk,
      ReplicaState state,
      Position prepared,
      boolean described,
      @Nullable Fragment fragment) {}

  /** The state of a replica. A fence and a seal are durable, and are never undone. */
  enum ReplicaState {
    ABSENT,
    /** The replica is being copied on the masters' order, and serves no requests. */
    COPYING,
    OPEN,
    FENCED,
    SEALED
  }

  /**
   * Refuses a request. Unless the code says otherwise, the request may or may not have had an
   * effect.
   *
   * @param detail a number whose meaning depends on the code; otherwise 0
   * @param message an explanation for people, with the next step if there is one
   */
  record Refused(Code code, long detail, String message) implements ChunkReply {
    /**
     * The detail of {@code OVERLOADED} if the request was admitted, and has then waited too long
     * for its chunk. Servers up to version 0.5.0 send 0.
     */
    public static final long WAITED_TOO_LONG = 1;

    /**
     * Leaves out the steps that the client library takes by itself, which servers of all versions
     * put into their messages.
     */
    @Override
    public String describe() {
      return code == Code.NOT_TAIL
          ? "the file is continuing in a new chunk"
          : message.replaceFirst(
              "; (ask the master( where it is)?|ask another one|try again( shortly)?|send them"
                  + " again)$",
              "");
    }

    /** The reason for a refusal. */
    public enum Code {
      /** The writer has a newer incarnation, whose epoch is the detail. */
      WRITER_FENCED,
      /** The file no longer knows this writer. */
      WRITER_EXPIRED,
      /**
       * The preceding sequence is not the writer's last one. The detail is the last committed
       * sequence.
       */
      OUT_OF_SEQUENCE,
      /** Other bytes are recorded under the sequence, which is the detail. */
      SEQUENCE_REUSED,
      /** The file's writer table is full. */
      TOO_MANY_WRITERS,
      /** A record or message is too large. The detail is the limit in bytes. */
      TOO_LARGE,
      /** The request breaks a rule of the protocol, or is malformed. */
      INVALID,
      /**
       * The chunk is not the tail on this server: it is fenced, sealed, full, or from before a
       * restart.
       */
      NOT_TAIL,
      /** This server is not the chunk's primary, or does not know the chunk. */
      NOT_HERE,
      /** Another store answers at this address. */
      WRONG_STORE,
      /** The masters have not yet registered the server's start. */
      NOT_REGISTERED,
      /** The prepare has an unexpected LSN. The detail is the expected one. */
      UNEXPECTED_LSN,
      /** The replica is fenced or sealed, and accepts no prepares. */
      FENCED,
      /** The seal has another digest than this replica, or is longer. */
      DIVERGED,
      /** The server's queues are full. The caller should slow down and retry. */
      OVERLOADED,
      /** Disk space is below the reserve. */
      DISK_FULL,
      /** Bytes on disk do not match their checksum. */
      CORRUPT,
      /** The server is shutting down, is not ready yet, or temporarily cannot read. */
      UNAVAILABLE,
      /** An append was damaged in transit and must be sent again. The detail is its sequence. */
      DAMAGED,
      /** The server is still computing a slow result. The caller should ask it again. */
      IN_HAND,
      /** The caller lacks a role, or its chunk token does not permit the request. */
      PERMISSION_DENIED,
      /**
       * The chunk token is missing, expired or not verifiable. The caller should get another from
       * the masters.
       */
      TOKEN_REJECTED
    }
  }
}
