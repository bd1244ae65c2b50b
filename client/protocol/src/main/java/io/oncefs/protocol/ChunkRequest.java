package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.ADMIN;
import static io.oncefs.protocol.CallContext.Role.CHUNKSERVER;
import static io.oncefs.protocol.CallContext.Role.CLIENT;
import static io.oncefs.protocol.CallContext.Role.MASTER;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierUpload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to a chunkserver about one chunk. Each gets one {@link ChunkReply}. */
public sealed interface ChunkRequest {
  ChunkId chunk();

  /**
   * Returns the stream that carries this request. Messages on one lane to one server keep their
   * order.
   */
  Lane lane();

  /** The separate streams to a server, which keep bulk traffic from delaying urgent requests. */
  enum Lane {
    APPEND,
    REPLICATE,
    READ,
    CONTROL
  }

  /**
   * Asks the primary to append consecutive records of one writer.
   *
   * @param epoch the epoch of a named writer; 0 for an anonymous one
   * @param previousSequence the sequence that precedes the first record; 0 for the writer's first
   *     append
   * @param ackedThrough the client has received every result up to this sequence
   * @param takesTurns whether the writer accepts a grant for a direct write ({@link
   *     ChunkReply.Appended#turn})
   * @param prepared for a direct write, the chunk's position after this one record; otherwise null.
   *     The writer has sent the record to the other replicas itself, and has all votes for the
   *     earlier ones. The reply is a {@link ChunkReply.Vote}.
   */
  @SentBy(CLIENT)
  record Append(
      ChunkId chunk,
      WriterId writer,
      WriterEpoch epoch,
      long previousSequence,
      List<AppendRecord> records,
      long ackedThrough,
      boolean takesTurns,
      @Nullable Position prepared)
      implements ChunkRequest {
    public Append {
      records = List.copyOf(records);
    }

    /** Creates the request of a writer that makes no direct writes. */
    public Append(
        ChunkId chunk,
        WriterId writer,
        WriterEpoch epoch,
        long previousSequence,
        List<AppendRecord> records,
        long ackedThrough) {
      this(chunk, writer, epoch, previousSequence, records, ackedThrough, false, null);
    }

    /** Returns this request as a direct write that ends at the given position. */
    public Append preparedTo(Position after) {
      return new Append(
          chunk, writer, epoch, previousSequence, records, ackedThrough, takesTurns, after);
    }

    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * One record, which is appended completely or not at all.
   *
   * @param ifLength the length that the file must have, or {@link #ANY_LENGTH} for no condition
   */
  record AppendRecord(long sequence, Slice bytes, int crc32c, long ifLength) {
    public static final long ANY_LENGTH = -1;
  }

  /**
   * Asks the primary of a mirror's tail to append records of the source file, each at its offset.
   * What the file has already is skipped, so the request is idempotent. The reply is {@code Done}.
   *
   * @param version must be the chunk's {@link ChunkDescription#mirrorVersion}
   * @param batch records of the kinds {@code APPEND}, {@code REFUSED} and {@code EXPIRE_WRITER}. An
   *     append without bytes only raises its writer's sequence.
   */
  @SentBy(ADMIN)
  record Replay(ChunkId chunk, long version, Batch batch) implements ChunkRequest {
    /** The reserved id under which bytes without a named writer are stored. */
    public static final WriterId UNNAMED = WriterId.random(new Id128(0x6d69_7272_6f72_0000L, 0));

    /** Returns the version of a copy that has followed this many truncations of its source. */
    public static long versionAfter(long truncations) {
      return truncations + 1;
    }

    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Returns the grant of a direct write to the primary.
   *
   * @param at the chunk's position after everything that the writer has sent to the replicas
   * @param everywhere whether all replicas have voted for that. If not, the chunk must be sealed.
   */
  @SentBy(CLIENT)
  record ReturnTurn(ChunkId chunk, Position at, boolean everywhere) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Asks the primary to open a named writer. It grants a new epoch if the current one is {@code
   * ifEpoch}, which is 0 for a new writer. A repeat with the current holder's nonce gets the same
   * reply.
   */
  @SentBy(CLIENT)
  record OpenWriter(ChunkId chunk, WriterId writer, long nonce, WriterEpoch ifEpoch)
      implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /** Tells the primary that an anonymous writer has closed. */
  @SentBy(CLIENT)
  record CloseWriter(ChunkId chunk, WriterId writer, WriterEpoch epoch) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Asks the primary to remove a named writer. Its tombstone answers {@code WRITER_EXPIRED}
   * forever. Removing an unknown writer succeeds.
   */
  @SentBy(CLIENT)
  record RemoveWriter(ChunkId chunk, WriterId writer) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks the primary for the file's writers, in order.
   *
   * @param from the first writer to return; null to start at the beginning
   * @param max the page size, up to {@link io.oncefs.common.Limits#PAGE_MAX}
   */
  @SentBy(CLIENT)
  record ListWriters(ChunkId chunk, @Nullable WriterId from, int max) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks a replica to store a batch and vote. The primary sends it, or the writer in a direct
   * write.
   *
   * @param before must be the replica's current position
   * @param committed the LSN below which everything is committed
   * @param user the user who last appended to the chunk, or empty if that is unknown. It tells the
   *     replica's fair shares who is waiting, and grants nothing.
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record Prepare(
      ChunkId chunk,
      Position before,
      PrepareContent content,
      Position after,
      long committed,
      String user)
      implements ChunkRequest {

    public Prepare withUser(String name) {
      return new Prepare(chunk, before, content, after, committed, name);
    }

    @Override
    public Lane lane() {
      return Lane.REPLICATE;
    }
  }

  /**
   * Tells a replica that everything below this LSN is committed. The primary sends it when no
   * prepare is due.
   */
  @SentBy(CHUNKSERVER)
  record CommitNotice(ChunkId chunk, long committed) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.REPLICATE;
    }
  }

  /**
   * Asks the primary to store the parts of a round of transactions as one undecided batch on all
   * replicas. It answers with a {@link ChunkReply.Vote}, and then admits nothing and reports no
   * length until the batch is committed or the chunk is sealed.
   *
   * @param decidedLsn as in {@link CommitParts}, whose effect this request includes. It is refused
   *     if the chunk has a later round.
   * @param bytes the parts that were not pushed
   * @param pushed the other parts, in order. They must be claimed.
   * @param graceMillis how much longer than usual the decision may take, because the round is large
   */
  @SentBy(MASTER)
  record PrepareParts(
      ChunkId chunk,
      long decidedLsn,
      Slice bytes,
      int crc32c,
      List<Insertion> pushed,
      int graceMillis)
      implements ChunkRequest {
    public PrepareParts {
      pushed = List.copyOf(pushed);
    }

    /** Puts a user's pushed part before an offset of the request's own bytes. */
    public record Insertion(int offset, String user, PushedPart part) {}

    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Asks a server to keep a part of a small transaction in memory for a short time. That changes
   * nothing in the chunk, which need not be open. The reply is {@code Done}.
   *
   * @param user the part's owner, if a server forwards a claimed part; null from a client
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record PushPart(PushedPart part, Slice bytes, @Nullable String user) implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return part.chunk();
    }

    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Asks the server that has a user's pushed part to reserve it for a round. The reply is {@code
   * Done}, or {@code NOT_HERE} if it has no such part.
   *
   * @param primary the server that will need the part. If that is another one, the part moves
   *     there. Null discards the part.
   */
  @SentBy(MASTER)
  record ClaimPart(String user, PushedPart part, @Nullable Destination primary)
      implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return part.chunk();
    }

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Tells the primary that the masters have logged the commit of its undecided batch.
   *
   * @param decidedLsn the LSN that follows the chunk's last committed round; 0 if it has none
   */
  @SentBy(MASTER)
  record CommitParts(ChunkId chunk, long decidedLsn) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.APPEND;
    }
  }

  /**
   * Asks a server to store a small file's only chunk, already sealed, in one write. The reply is
   * {@link ChunkReply.Done}. No client learns of the chunk before the masters have published it.
   *
   * @param description names the root directory as its file, because the file has no id yet
   */
  @SentBy(MASTER)
  record StoreSealed(ChunkDescription description, Slice bytes, int crc32c)
      implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return description.chunk();
    }

    @Override
    public Lane lane() {
      return Lane.REPLICATE;
    }

    /** Returns batch 0, which has no writers. */
    public FirstBatch first() {
      return new FirstBatch(description, WriterTable.EMPTY);
    }

    /** Returns batch 1, whose one record belongs to no writer. */
    public Batch batch() {
      return new Batch(
          List.of(TransactionBatch.record(1, description.start(), bytes.length(), crc32c)), bytes);
    }

    /** Returns the position at which the chunk is sealed. */
    public Position end() {
      return batch().after(first().after(Position.ZERO));
    }
  }

  /** Asks a replica to durably refuse all further prepares, and to report its position. */
  @SentBy(MASTER)
  record Fence(ChunkId chunk) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Tells a replica the logged seal decision, so that it cuts its excess. It is repeated until it
   * is acknowledged.
   */
  @SentBy(MASTER)
  record Sealed(ChunkId chunk, Position sealedAt) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /** Tells a server that the masters have logged a new chunk with it as the primary. */
  @SentBy(MASTER)
  record OpenChunk(ChunkDescription description) implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return description.chunk();
    }

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks a valid replica for the writer table as of {@code sealedAt}. The replica first makes the
   * seal durable.
   */
  @SentBy({CHUNKSERVER, CLIENT})
  record FetchWriters(ChunkId chunk, Position sealedAt) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks a replica for one writer's committed results in this chunk, by ascending sequence.
   *
   * @param latest the highest epoch to include. Later incarnations may have used the same sequences
   *     for other appends.
   * @param fromLsn where to start: 0, or the {@code nextLsn} of the previous page
   * @param max the page size, up to {@link io.oncefs.common.Limits#PAGE_MAX}
   * @param withInherited whether to report {@link ChunkReply.FoundRecords#inherited}, for which the
   *     replica must read the chunk's writer table
   */
  @SentBy({CLIENT, MASTER})
  record FindRecords(
      ChunkId chunk,
      WriterId writer,
      WriterEpoch latest,
      long fromSequence,
      long toSequence,
      long fromLsn,
      int max,
      boolean withInherited)
      implements ChunkRequest {

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks the primary of the tail for the committed length.
   *
   * @param withTimes whether to send the time marks too.
   */
  @SentBy({CLIENT, MASTER})
  record CommittedLength(ChunkId chunk, boolean withTimes) implements ChunkRequest {
    public CommittedLength(ChunkId chunk) {
      this(chunk, false);
    }

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Reads committed bytes from a replica.
   *
   * @param offset the offset in the chunk
   * @param max the most bytes to return, up to {@link io.oncefs.common.Limits#READ_BYTES_MAX}
   * @param provenLength a committed length of the chunk that the reader knows from an
   *     acknowledgement or the primary; 0 if none
   * @param waitMillis how long to wait for bytes if there are none at {@code offset} yet
   */
  @SentBy({CLIENT, CHUNKSERVER})
  record Read(ChunkId chunk, long offset, int max, long provenLength, int waitMillis)
      implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.READ;
    }
  }

  /**
   * Announces that a range of a chunk in a bucket is about to be read from this server, which may
   * start to download it. The reply is {@code Done} in any case, and comes at once.
   *
   * @param offset the offset in the chunk
   * @param length up to {@link io.oncefs.common.Limits#PREFETCH_BYTES_MAX}
   */
  @SentBy(CLIENT)
  record Prefetch(ChunkId chunk, long offset, int length) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.READ;
    }
  }

  /**
   * Asks a valid replica for the batches of a sealed chunk from an LSN on, in order to copy it.
   *
   * @param sealedAt the chunk's decided end, at which the replica must be sealed. From feature
   *     level 8 on, {@link Position#ZERO} asks for the committed batches of an open chunk; the
   *     reply is {@code Done} if there are no further ones.
   * @param maxBytes the payload limit, up to {@link io.oncefs.common.Limits#READ_BYTES_MAX}. A
   *     single batch may exceed it.
   */
  @SentBy({CHUNKSERVER, ADMIN})
  record FetchBatches(ChunkId chunk, Position sealedAt, long fromLsn, int maxBytes)
      implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.READ;
    }
  }

  /**
   * Asks a replica to read all its data and compare it with the seal decision. The reply is {@code
   * Done}, {@code CORRUPT}, {@code DIVERGED} or {@code NOT_HERE}. {@code UNAVAILABLE} proves
   * nothing.
   */
  @SentBy({MASTER, ADMIN})
  record Verify(ChunkId chunk, Position sealedAt) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Lists a server's replicas by ascending chunk id.
   *
   * @param chunk the id at which to start
   * @param max the page size, up to {@link io.oncefs.common.Limits#PAGE_MAX}
   * @param digests whether to answer with {@link ChunkReply.Digests}, which start with the range of
   *     {@code chunk}.
   */
  @SentBy({MASTER, ADMIN})
  record ListReplicas(ChunkId chunk, int max, boolean digests) implements ChunkRequest {

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /** Asks a replica for its state, for an operator or a salvage. */
  @SentBy({MASTER, ADMIN})
  record Inspect(ChunkId chunk) implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * A task in a tier. While it runs, the reply is {@code IN_HAND}, and the caller repeats the
   * request. A refusal has the detail {@link #BUCKET_FAILED} if a call to the bucket, or to the
   * holder of a fragment, failed.
   */
  sealed interface TierTask extends ChunkRequest {
    long BUCKET_FAILED = 1;

    /**
     * The detail of an {@code UNAVAILABLE} refusal if the bucket refuses to serve this one object.
     */
    long OBJECT_REFUSED = 2;

    /** The detail of an {@code UNAVAILABLE} refusal if the server cannot use a key. */
    long KEY_FAILED = 3;

    /**
     * The detail of an {@code UNAVAILABLE} refusal to encrypt an image a second time. Servers up to
     * version 0.5.0 send 0. The values from 4 to 6 are causes of a key's failure.
     */
    long ALREADY_BEGUN = 7;

    /**
     * The detail of an {@code UNAVAILABLE} refusal if a lifecycle rule takes the tier's objects
     * away.
     */
    long BUCKET_EXPIRES = 8;

    /** The warning of an inspection that may not read the lifecycle rules. */
    String RULES_UNREADABLE =
        "the bucket's lifecycle rules could not be read, so check that none expires or archives the"
            + " objects";

    Tier tier();

    /** Returns the first chunk id for a task that concerns no chunk. */
    @Override
    default ChunkId chunk() {
      return new ChunkId(1);
    }

    @Override
    default Lane lane() {
      return Lane.CONTROL;
    }
  }

  /** Asks a server to write, read, list and delete a small object. The reply is {@code Done}. */
  @SentBy(MASTER)
  record ProbeTier(Tier tier) implements TierTask {}

  /**
   * Asks a server which settings of a bucket may harm a tier. The reply is {@link ChunkReply.Texts}
   * with a warning for each, or a refusal with {@link TierTask#BUCKET_EXPIRES}.
   */
  @SentBy(MASTER)
  record InspectBucket(Tier tier) implements TierTask {}

  /**
   * Asks a server to record a tier's location as if it had uploaded there. The reply is {@link
   * ChunkReply.Done}.
   */
  @SentBy(MASTER)
  record RecordLocation(TierUpload location) implements TierTask {
    @Override
    public Tier tier() {
      return location.tier();
    }
  }

  /**
   * Asks a server for the names of the tiers that it has credentials for. The reply is {@link
   * ChunkReply.Texts}.
   */
  @SentBy(MASTER)
  record ListTierCredentials() implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return new ChunkId(1);
    }

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Lists the cluster's images in a bucket, by ascending name.
   *
   * @param startAfter {@link ChunkReply.Images#next} of the previous page; empty for the first page
   * @param max the page size, up to {@link io.oncefs.common.Limits#PAGE_MAX}
   */
  @SentBy(MASTER)
  record ListImages(Tier tier, String startAfter, int max) implements TierTask {}

  /**
   * Asks a valid replica to upload its image. The reply is {@link ChunkReply.Images} with that
   * image.
   */
  @SentBy(MASTER)
  record UploadImage(Tier tier, ImageId id, Position sealedAt, ImageEncoding encoding)
      implements TierTask {
    @Override
    public ChunkId chunk() {
      return id.chunk();
    }
  }

  /**
   * Asks a server to download a whole image and compare it with the seal. The reply is {@code Done}
   * or {@code CORRUPT}.
   */
  @SentBy({MASTER, ADMIN})
  record VerifyImage(ImageLocation image) implements TierTask {
    @Override
    public Tier tier() {
      return image.tier();
    }

    @Override
    public ChunkId chunk() {
      return image.id().chunk();
    }
  }

  /**
   * Asks a server to store an image as a sealed replica, because restored masters show its chunk as
   * open. The reply is {@code Done}, or {@code CORRUPT} if the image is damaged.
   */
  @SentBy(MASTER)
  record RecallImage(ImageLocation image) implements TierTask {
    @Override
    public Tier tier() {
      return image.tier();
    }

    @Override
    public ChunkId chunk() {
      return image.id().chunk();
    }
  }

  /**
   * Asks a server how an image is stored, which needs no key. The reply is {@link
   * ChunkReply.Encoding} or {@code CORRUPT}.
   */
  @SentBy({MASTER, ADMIN})
  record DescribeImage(ImageLocation image) implements TierTask {
    @Override
    public Tier tier() {
      return image.tier();
    }

    @Override
    public ChunkId chunk() {
      return image.id().chunk();
    }
  }

  /**
   * Asks a server whether it can use a version of a key. The reply is {@code Done}, or {@link
   * ChunkReply.Texts} with a warning. A refusal has the detail of a {@link
   * io.oncefs.protocol.tier.KeyStatus.Cause}.
   *
   * @param check a wrapped data key that it must unwrap; empty if there is none
   * @param encrypts whether it must also be able to make a new data key
   */
  @SentBy(MASTER)
  record ProbeKey(KeyVersion key, String check, boolean encrypts) implements ChunkRequest {
    @Override
    public ChunkId chunk() {
      return new ChunkId(1);
    }

    @Override
    public Lane lane() {
      return Lane.CONTROL;
    }
  }

  /**
   * Asks a server to delete objects. The reply is {@code Done}.
   *
   * @param partial whether the server goes on if the bucket refuses to delete an object. The reply
   *     is then {@link ChunkReply.Images} with the deleted ones.
   */
  @SentBy(MASTER)
  record DeleteImages(Tier tier, List<ImageId> ids, boolean partial) implements TierTask {
    public DeleteImages {
      ids = List.copyOf(ids);
    }
  }

  /** A task on the fragments of an erasure-coded image. */
  sealed interface StripeTask extends TierTask {
    ImageLocation image();

    @Override
    default Tier tier() {
      return image().tier();
    }

    @Override
    default ChunkId chunk() {
      return image().id().chunk();
    }
  }

  /**
   * Asks a valid replica to code its image, and to store each fragment on the one store that is
   * named for it. The reply is {@link ChunkReply.Stripe}, which adds the image's size and the
   * fragments' seals.
   */
  @SentBy(MASTER)
  record EncodeImage(ImageLocation image) implements StripeTask {}

  /**
   * Asks a server to read every fragment, and to compare the data with the seal and with the
   * parity. The reply is {@code Done} or {@code CORRUPT}. Unlike {@link VerifyImage}, it tolerates
   * no loss.
   */
  @SentBy(MASTER)
  record VerifyStripe(ImageLocation image) implements StripeTask {}

  /**
   * Asks a server to verify an image that restored masters have found, and to compute the seals of
   * its missing fragments. The reply is {@link ChunkReply.Stripe} or {@code CORRUPT}.
   */
  @SentBy(MASTER)
  record RecoverStripe(ImageLocation image) implements StripeTask {}

  /**
   * Asks a server to store the next frame of a new fragment. The reply is {@link ChunkReply.Vote},
   * or {@code Done} for the last frame.
   *
   * @param last whether the fragment is complete with this frame, and must be sealed
   */
  @SentBy(CHUNKSERVER)
  record StoreFragment(ChunkId chunk, ChunkReply.Batches frame, boolean last)
      implements ChunkRequest {
    @Override
    public Lane lane() {
      return Lane.READ;
    }
  }
}
