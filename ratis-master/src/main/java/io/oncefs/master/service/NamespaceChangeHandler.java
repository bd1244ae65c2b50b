package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Printable;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.mirror.MirrorChecks;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.core.operations.PrematureChanges;
import io.oncefs.master.core.operations.SourceKeys;
import io.oncefs.master.core.transactions.Transactions;
import io.oncefs.master.leader.Leader;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.seal.SealOutcome;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.SecurityChange;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a client's change and proposes it. If the change needs sealed tails or a counted tree,
 * the handler seals or counts them and then proposes the change again.
 */
final class NamespaceChangeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceChangeHandler.class);

  /**
   * A commit does not seal a tail that is younger than this. Otherwise a stream of transactions
   * could seal every tail before an ordinary writer has appended to it.
   */
  private static final long TAIL_GRACE_MILLIS = 50;

  private final Proposer proposer;
  private final EventLoop loop;
  private final TableViews views;
  private final Leader leader;
  private final RoundCoordinator rounds;
  private final SmallFileWriter smallFiles;
  private final FileOptions defaults;
  private final ReplyFactory replies;

  NamespaceChangeHandler(
      Proposer proposer,
      EventLoop loop,
      TableViews views,
      Leader leader,
      RoundCoordinator rounds,
      SmallFileWriter smallFiles,
      FileOptions defaults,
      ReplyFactory replies) {
    this.proposer = proposer;
    this.loop = loop;
    this.views = views;
    this.leader = leader;
    this.rounds = rounds;
    this.smallFiles = smallFiles;
    this.defaults = defaults;
    this.replies = replies;
  }

  void handle(MasterRequest.Change request, @Nullable User user, Consumer<MasterReply> answer) {
    MasterRequest.Change change = request;
    MasterRequest.Change logged = request instanceof BeginAndCommit whole ? whole.begin() : request;
    String problem;
    if (logged instanceof TransactionChange step) {
      problem = Transactions.problemWith(step);
    } else if (logged instanceof MirrorChange mirror) {
      problem = MirrorChecks.problemWith(mirror);
    } else if (request instanceof SecurityChange && user == null) {
      problem = "tokens can be managed only over TLS; see oncefs.tls.dir";
    } else {
      change = NamespaceOperations.withDefaults(request, defaults);
      problem = NamespaceOperations.problemWith(change);
    }
    String premature = problem == null ? prematureChange(change, user) : null;
    if (problem != null) {
      answer.accept(new Failed(Code.INVALID, problem));
    } else if (premature != null) {
      answer.accept(new Failed(Code.UPGRADE_REQUIRED, premature));
    } else if (request instanceof TransactionChange.CommitSmallTransaction commit) {
      rounds.commit(commit, user, answer);
    } else if (request instanceof BeginAndCommit) {
      rounds.commit(
          request,
          user,
          reply -> {
            if (reply.equals(SmallCommit.MUST_STAGE)) {
              handle(logged, user, answer);
            } else {
              answer.accept(reply);
            }
          });
    } else if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
    } else if (change instanceof PutFile put && put.content().length() > 0) {
      Consumer<Command> publish = command -> new PendingChange(command, answer).propose();
      smallFiles.store(put, user, publish, answer);
    } else if (change instanceof TierChange.SetTier set && !set.tier().isCode()) {
      leader.tiering().probe(set.tier(), proposeUnlessFailed(set, user, answer));
    } else if (change instanceof TierChange.ChangeKey key) {
      leader.tiering().check(key, proposeUnlessFailed(key, user, answer));
    } else if (change instanceof TierChange.ConfirmRestore confirm) {
      Consumer<MasterReply> done =
          confirm.discardLost() ? answer.andThen(reply -> leader.findOrphans()) : answer;
      proposeUnlessFailed(confirm, user, done).accept(leader.salvager().refusal(confirm));
    } else {
      new PendingChange(new Command.Change(change, user), answer).propose();
    }
  }

  private @Nullable String prematureChange(MasterRequest.Change change, @Nullable User user) {
    return PrematureChanges.concerns(change) && proposer.isLeader()
        ? views
            .read(rows -> Optional.ofNullable(PrematureChanges.problemWith(rows, change, user)))
            .orElse(null)
        : null;
  }

  private Consumer<@Nullable Failed> proposeUnlessFailed(
      TierChange change, @Nullable User user, Consumer<MasterReply> answer) {
    return failure -> {
      if (failure == null) {
        new PendingChange(new Command.Change(change, user), answer).propose();
      } else {
        answer.accept(failure);
      }
    };
  }

  private static void warnIfKeyLost(Command command, ProposalResult outcome) {
    if (command instanceof Command.Change(MasterRequest.Change change, User user)
        && outcome instanceof ProposalResult.Applied applied
        && applied.result() instanceof Result.Entry entry
        && !entry.lostKey().isEmpty()) {
      LOG.warn(
          "{} is no longer encrypted with the key {}, because {} has {}",
          Printable.of(entry.status().path()),
          entry.lostKey(),
          user == null ? "a client" : Printable.of(user.name()),
          switch (change) {
            case FileChange.SetPolicy _ -> "changed its policy";
            case FileChange.Concat _ -> "moved encrypted bytes into it";
            default -> SourceKeys.copies(change) ? "copied or restored it" : "moved it";
          });
    }
  }

  private final class PendingChange {
    private final Command command;
    private final Consumer<MasterReply> answer;
    private final List<Runnable> holds = new ArrayList<>();
    private int sealsLeft;
    private @Nullable MasterReply failure;

    PendingChange(Command command, Consumer<MasterReply> answer) {
      this.command = command;
      this.answer = answer;
    }

    void propose() {

      proposer.propose(
          command,
          outcome -> {
            if (outcome instanceof ProposalResult.Applied applied
                && applied.result() instanceof Result.Blocked blocked) {
              sealAfterGrace(blocked.openChunks());
            } else {
              warnIfKeyLost(command, outcome);
              finish(replies.toChange(outcome));
            }
          });
    }

    private void sealAfterGrace(List<ChunkId> chunks) {
      long waitMillis =
          command instanceof Command.Change step
                  && step.change() instanceof CommitTransaction
                  && proposer.isLeader()
              ? chunks.stream().mapToLong(this::graceLeftMillis).max().orElse(0)
              : 0;
      if (waitMillis > 0) {
        loop.after(TimeUnit.MILLISECONDS.toNanos(waitMillis), () -> seal(chunks));
      } else {
        seal(chunks);
      }
    }

    private long graceLeftMillis(ChunkId chunk) {
      ChunkRow row = leader.chunk(chunk);
      return row == null
              || !row.isOpen()
              || views.read(rows -> new FileTree(rows).isStaged(row.file()))
          ? 0
          : Math.min(
              TAIL_GRACE_MILLIS,
              row.clusterTimeMillis() + TAIL_GRACE_MILLIS - proposer.clusterTimeMillis());
    }

    private void seal(List<ChunkId> chunks) {
      sealsLeft = 1;
      for (ChunkId each : proposer.isLeader() ? chunks : List.<ChunkId>of()) {
        ChunkRow row = leader.chunk(each);
        if (row != null) {
          holds.add(leader.holdTail(row.file()));
          sealsLeft++;
          leader.seal(
              row,
              MasterRequest.SealReason.REQUESTED,
              null,
              false,
              outcome -> sealed(each, outcome));
        }
      }
      countDown();
    }

    private void sealed(ChunkId chunk, SealOutcome outcome) {
      if (!(outcome instanceof SealOutcome.Decided)) {
        String waitingFor =
            outcome instanceof SealOutcome.InProgress inFlight
                ? "; waiting for: " + inFlight.awaited()
                : "";
        failure = new Failed(Code.UNAVAILABLE, chunk + " must be sealed first" + waitingFor);
      }
      countDown();
    }

    private void countDown() {
      if (--sealsLeft > 0) {
        return;
      }
      if (failure == null) {
        propose();
      } else {
        finish(failure);
      }
    }

    private void finish(MasterReply reply) {
      holds.forEach(Runnable::run);
      answer.accept(reply);
    }
  }
}
