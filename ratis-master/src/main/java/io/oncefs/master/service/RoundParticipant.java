package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.Slices;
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
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the vote of one file in a {@link Round}. If the file's tail is full or fails, it seals that
 * tail and tries the next one, so that the other files of the round need no seal.
 */
final class RoundParticipant {

  private static final int ATTEMPTS_MAX = 3;

  private final Round.Context context;
  private final FileId file;
  private final List<RoundPart> parts = new ArrayList<>();
  private @Nullable ChunkDescription tail;
  private @Nullable MasterReply failure;
  private @Nullable RoundVote vote;
  private int attempts;

  /** The pushed bytes of the whole round, for which the timeouts allow. */
  private int roundPushedBytes;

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
    if (length() > Limits.ROUND_BYTES_PER_FILE_MAX) {
      context.leader().expectRecord(file, length());
    }
    FileRow row = context.views().read(rows -> new FileTree(rows).row(file));
    context
        .leader()
        .openTail(
            new MasterRequest.OpenTail(file, row == null ? null : row.lastChunk(), null, ""),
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

  void clear() {
    parts.clear();
  }

  void add(RoundPart part) {
    parts.add(part);
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  private int length() {
    return parts.stream().mapToInt(RoundPart::length).sum();
  }

  /** Brings the pushed parts to the primary of the tail, if one was found. */
  void claim(Runnable done) {
    Round.forEach(
        tail == null ? List.<RoundPart>of() : parts,
        (each, claimed) -> each.claim(context, primary(), claimed),
        done);
  }

  /**
   * Has the claimed parts stored in the tail, and sets either {@link #vote} or {@link #failure}.
   */
  void prepare(int pushedBytes, Runnable done) {
    roundPushedBytes = pushedBytes;
    if (parts.stream().anyMatch(RoundPart::isLost)) {
      failure = new Failed(Code.UNAVAILABLE, "a pushed part was lost with the tail of " + file);
      done.run();
      return;
    }
    ChunkDescription chunk = Objects.requireNonNull(tail);
    long decidedLsn = context.views().read(rows -> new ChunkIndex(rows).decidedLsn(chunk.chunk()));
    attempts++;
    context
        .calls()
        .call(
            primary(),
            request(chunk.chunk(), decidedLsn),
            context.timeoutNanos(roundPushedBytes),
            CallListener.of(
                reply -> context.loop().execute(() -> onReply(chunk, reply, done)),
                (cause, detail) ->
                    context
                        .loop()
                        .execute(() -> retry(chunk, SealReason.PRIMARY_UNREACHABLE, done))));
  }

  private PrepareParts request(ChunkId chunk, long decidedLsn) {
    List<PrepareParts.Insertion> pushed = new ArrayList<>();
    int offset = 0;
    for (RoundPart each : parts) {
      PrepareParts.Insertion insertion = each.insertionAt(offset);
      if (insertion != null) {
        pushed.add(insertion);
      }
      offset += each.inline().length();
    }
    Slice bytes = Slices.join(parts.stream().map(RoundPart::inline).toList());
    return new PrepareParts(
        chunk, decidedLsn, bytes, bytes.crc32c(), pushed, Round.graceMillis(roundPushedBytes));
  }

  private void onReply(ChunkDescription chunk, ChunkReply reply, Runnable done) {
    if (reply instanceof ChunkReply.Vote yes) {
      vote = new RoundVote(chunk.chunk(), yes.prepared().lsn());
      nextOffset = chunk.start() + yes.prepared().length() - length();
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
            claim(() -> prepare(roundPushedBytes, done));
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
  long place(long length) {
    long offset = nextOffset;
    nextOffset += length;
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
