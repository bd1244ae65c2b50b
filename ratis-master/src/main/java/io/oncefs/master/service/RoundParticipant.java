package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.command.RoundVote;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.seal.SealOutcome;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.rpc.CallListener;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the vote of one file in a {@link Round}. If the file's tail is full or fails, it seals that
 * tail and tries the next one, so that the other files of the round need no seal.
 */
final class RoundParticipant {
  private static final long PREPARE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int ATTEMPTS_MAX = 3;

  private final Round.Context context;
  private final FileId file;
  private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
  private @Nullable ChunkDescription tail;
  private @Nullable MasterReply failure;
  private @Nullable RoundVote vote;
  private int attempts;

  /** The file offset of the next part that {@link #place} is asked for. */
  private long nextOffset;

  RoundParticipant(Round.Context context, FileId file) {
    this.context = context;
    this.file = file;
  }

  /** Finds or opens the file's tail, or sets {@link #failure}. */
  void findTail(Runnable done) {
    tail = context.views().read(this::openTail);
    if (tail != null) {
      done.run();
      return;
    }
    FileRow row = context.views().read(rows -> new FileTree(rows).row(file));
    context
        .leader()
        .openTail(
            new MasterRequest.OpenTail(file, row == null ? null : row.lastChunk(), null),
            result -> {
              MasterReply reply = context.replies().to(result);
              if (reply instanceof MasterReply.Chunk opened) {
                tail = opened.chunk().description();
              } else {
                failure = toAnswer(reply);
              }
              done.run();
            });
  }

  private @Nullable ChunkDescription openTail(RowSource rows) {
    FileRow row = new FileTree(rows).row(file);
    ChunkId open = row == null ? null : row.tail();
    ChunkIndex index = new ChunkIndex(rows);
    return open == null ? null : index.info(index.existing(open)).description();
  }

  /** A lasting refusal, such as that of a quota, may not apply to staged parts. */
  private static MasterReply toAnswer(MasterReply refusal) {
    if (!(refusal instanceof Failed failed)) {
      return refusal;
    }
    return failed.code() == Code.UNAVAILABLE || failed.code() == Code.STALE
        ? new Failed(Code.UNAVAILABLE, failed.message())
        : SmallCommit.MUST_STAGE;
  }

  void add(SmallPart part) {
    parts.write(part.bytes().array(), part.bytes().arrayOffset(), part.bytes().length());
  }

  boolean isEmpty() {
    return parts.size() == 0;
  }

  /** Has the parts stored in the tail, and sets either {@link #vote} or {@link #failure}. */
  void prepare(Runnable done) {
    ChunkDescription chunk = Objects.requireNonNull(tail);
    Slice bytes = Slice.of(parts.toByteArray());
    long decidedLsn = context.views().read(rows -> new ChunkIndex(rows).decidedLsn(chunk.chunk()));
    attempts++;
    context
        .calls()
        .call(
            primary(),
            new ChunkRequest.PrepareParts(chunk.chunk(), decidedLsn, bytes, bytes.crc32c()),
            PREPARE_TIMEOUT_NANOS,
            CallListener.of(
                reply -> context.loop().execute(() -> onReply(chunk, reply, done)),
                (cause, detail) ->
                    context
                        .loop()
                        .execute(() -> retry(chunk, SealReason.PRIMARY_UNREACHABLE, done))));
  }

  private void onReply(ChunkDescription chunk, ChunkReply reply, Runnable done) {
    if (reply instanceof ChunkReply.Vote yes) {
      vote = new RoundVote(chunk.chunk(), yes.prepared().lsn());
      nextOffset = chunk.start() + yes.prepared().length() - parts.size();
      done.run();
    } else {
      retry(chunk, SealReason.REQUESTED, done);
    }
  }

  /** The chunk may hold the parts, so they go to the next tail only once its seal has cut them. */
  private void retry(ChunkDescription chunk, SealReason reason, Runnable done) {
    seal(
        chunk.chunk(),
        reason,
        attempts < ATTEMPTS_MAX,
        outcome -> {
          ChunkInfo next =
              outcome instanceof SealOutcome.Decided decided ? decided.nextTail() : null;
          if (next == null) {
            failure =
                new Failed(
                    Code.UNAVAILABLE,
                    chunk.chunk() + " of " + file + " has failed, and has no successor yet");
            done.run();
          } else {
            tail = next.description();
            prepare(done);
          }
        });
  }

  /** Seals the tail if it has voted, which is the only way to abort its batch. */
  void abort() {
    if (vote != null) {
      seal(vote.chunk(), SealReason.REQUESTED, false, outcome -> {});
    }
  }

  private void seal(
      ChunkId chunk, SealReason reason, boolean wantTail, Consumer<SealOutcome> answer) {
    ChunkRow row = context.proposer().isLeader() ? context.leader().chunk(chunk) : null;
    if (row == null) {
      answer.accept(new SealOutcome.Lost(context.proposer().notLeading()));
    } else {
      context.leader().seal(row, reason, null, wantTail, answer);
    }
  }

  /**
   * Returns the file offset of a part. Call it once for each part, in the order of {@link #add}.
   */
  long place(SmallPart part) {
    long offset = nextOffset;
    nextOffset += part.bytes().length();
    return offset;
  }

  /** Returns the answer for the transactions that append to this file, if it cannot take part. */
  @Nullable MasterReply failure() {
    return failure;
  }

  RoundVote vote() {
    return Objects.requireNonNull(vote);
  }

  Destination primary() {
    return Objects.requireNonNull(tail).primary().destination();
  }

  /** Returns the chunk to which the parts were sent, or null if they were not sent yet. */
  @Nullable ChunkId preparedChunk() {
    return attempts == 0 ? null : Objects.requireNonNull(tail).chunk();
  }
}
