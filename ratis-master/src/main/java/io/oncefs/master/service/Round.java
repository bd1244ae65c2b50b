package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.transactions.RoundCheck;
import io.oncefs.master.leader.Leader;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.command.RoundVote;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the two-phase commit of one round of small transactions.
 *
 * <ol>
 *   <li>It answers the transactions that cannot commit, and opens the missing tails.
 *   <li>It claims the pushed parts, and answers the transactions that have lost one. Nothing is
 *       prepared yet, so that needs no seal.
 *   <li>It has each target's primary store that file's parts, and collects the votes.
 *   <li>It logs the commit. If a vote is missing or the commit is refused, it seals the tails
 *       instead, and the clients send their requests again.
 * </ol>
 */
final class Round {
  /** The rate that timeouts allow for pushed bytes. The largest round gets 2 seconds more. */
  private static final int PUSHED_BYTES_PER_MILLI = 4 << 10;

  private final Context context;
  private final List<SmallCommit> members;
  private final Consumer<Map<RoundVote, Destination>> onEnded;
  private final Map<FileId, RoundParticipant> participants = new LinkedHashMap<>();

  /** The parts of the master that a round uses. */
  record Context(
      Proposer proposer,
      EventLoop loop,
      TableViews views,
      Leader leader,
      ChunkCalls calls,
      ReplyFactory replies,
      VoteTimeouts votes) {
    /** Returns how long a chunkserver may take for a step that moves this many pushed bytes. */
    long timeoutNanos(int pushedBytes) {
      return votes.maxNanos() + TimeUnit.MILLISECONDS.toNanos(graceMillis(pushedBytes));
    }
  }

  /**
   * @param onEnded receives the committed votes with their primaries; none if the round was aborted
   */
  Round(Context context, List<SmallCommit> members, Consumer<Map<RoundVote, Destination>> onEnded) {
    this.context = context;
    this.members = new ArrayList<>(members);
    this.onEnded = onEnded;
  }

  void start() {
    if (!context.proposer().isLeader()) {
      abort(context.replies().to(context.proposer().notLeading()));
      return;
    }
    answerAndRemove(this::refusal);
    for (SmallCommit commit : members) {
      for (RoundPart each : commit.written()) {
        participants.computeIfAbsent(each.target(), file -> new RoundParticipant(context, file));
      }
    }
    assignParts();
    forEach(participants.values(), RoundParticipant::findTail, this::claim);
  }

  /** Gives the participants the parts of the remaining members. */
  private void assignParts() {
    participants.values().forEach(RoundParticipant::clear);
    for (SmallCommit commit : members) {
      commit.written().forEach(part -> participant(part.target()).add(part));
    }
    participants.values().removeIf(RoundParticipant::isEmpty);
  }

  /** Returns the answer to a transaction that cannot take part, or null if it can. */
  private @Nullable MasterReply refusal(RoundCheck check, SmallCommit commit) {
    RoundMember member = commit.member();
    if (check.admits(member, context.proposer().clusterTimeMillis())) {
      return commit.intact()
          ? null
          : new Failed(Code.UNAVAILABLE, "a part was corrupted in transit; send it again");
    }
    TransactionStatus decided = check.decision(member.transaction(), member.user());
    if (decided != null) {
      return new MasterReply.Transaction(decided, false);
    }
    Result.Refused denied = check.denial(member);
    return denied == null ? SmallCommit.MUST_STAGE : ReplyFactory.failed(denied);
  }

  private void claim() {
    forEach(participants.values(), RoundParticipant::claim, this::prepare);
  }

  private void prepare() {
    int pushedBytes = members.stream().mapToInt(SmallCommit::pushedBytes).sum();
    answerAndRemove((check, commit) ->
        commit.written().stream().anyMatch(RoundPart::isLost)
            ? SmallCommit.MUST_STAGE
            : failure(commit));
    if (pushedBytes > 0) {
      // Time has passed, and a tail that was opened for large parts may have used up a quota.
      answerAndRemove(this::refusal);
    }
    assignParts();
    forEach(participants.values(), (each, done) -> each.prepare(pushedBytes, done), this::decide);
  }

  private @Nullable MasterReply failure(SmallCommit commit) {
    return commit.written().stream()
        .map(part -> participant(part.target()).failure())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private void decide() {
    Optional<MasterReply> failure =
        members.stream().map(this::failure).filter(Objects::nonNull).findFirst();
    if (members.isEmpty()) {
      onEnded.accept(Map.of());
    } else if (failure.isPresent()) {
      abort(
          failure.get() instanceof Failed failed
              ? new Failed(Code.UNAVAILABLE, failed.message())
              : failure.get());
    } else {
      Map<RoundVote, Destination> votes = new LinkedHashMap<>();
      participants.values().forEach(each -> votes.put(each.vote(), each.primary()));
      List<RoundMember> placed =
          members.stream()
              .map(each -> each.placed(part -> participant(part.target()).place(part.length())))
              .toList();
      context
          .proposer()
          .propose(
              new Command.CommitRound(List.copyOf(votes.keySet()), placed),
              result -> onDecided(result, votes));
    }
  }

  private void onDecided(ProposalResult result, Map<RoundVote, Destination> votes) {
    if (result instanceof ProposalResult.Applied applied
        && applied.result() instanceof Result.Cleared) {
      onEnded.accept(votes);
      answerAndRemove((check, commit) -> {
        TransactionStatus status = check.commitOf(commit.member());
        return status == null ? SmallCommit.MUST_STAGE : new MasterReply.Transaction(status, true);
      });
    } else {
      // If the commit was logged after all, the seals keep its batches.
      abort(context.replies().toChange(result));
    }
  }

  private void abort(MasterReply reply) {
    participants.values().forEach(RoundParticipant::abort);
    members.forEach(each -> each.answer().accept(reply));
    onEnded.accept(Map.of());
  }

  /** Returns the chunks to which this round has sent its parts so far. */
  List<ChunkId> preparedChunks() {
    return participants.values().stream()
        .map(RoundParticipant::preparedChunk)
        .filter(Objects::nonNull)
        .toList();
  }

  private RoundParticipant participant(FileId file) {
    return Objects.requireNonNull(participants.get(file));
  }

  /** Answers and removes each member for which the function returns a reply. */
  private void answerAndRemove(BiFunction<RoundCheck, SmallCommit, @Nullable MasterReply> replies) {
    List<@Nullable MasterReply> answers =
        context
            .views()
            .read(rows -> {
              RoundCheck check = new RoundCheck(rows);
              List<@Nullable MasterReply> found = new ArrayList<>();
              members.forEach(each -> found.add(replies.apply(check, each)));
              return found;
            });
    List<SmallCommit> all = List.copyOf(members);
    members.clear();
    for (int i = 0; i < all.size(); i++) {
      MasterReply reply = answers.get(i);
      if (reply == null) {
        members.add(all.get(i));
      } else {
        if (reply.equals(SmallCommit.MUST_STAGE)) {
          all.get(i).written().forEach(part -> part.claim(context, null, () -> {}));
        }
        all.get(i).answer().accept(reply);
      }
    }
  }

  static int graceMillis(int pushedBytes) {
    return pushedBytes / PUSHED_BYTES_PER_MILLI;
  }

  /** Starts a step for every item, and continues once all have finished it. */
  static <T> void forEach(Collection<T> items, BiConsumer<T, Runnable> step, Runnable next) {
    AtomicInteger outstanding = new AtomicInteger(items.size() + 1);
    Runnable countDown =
        () -> {
          if (outstanding.decrementAndGet() == 0) {
            next.run();
          }
        };
    items.forEach(each -> step.accept(each, countDown));
    countDown.run();
  }
}
