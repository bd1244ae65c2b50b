package io.oncefs.master.service;

import io.oncefs.common.UserLoad;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.Proposer;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange.CommitSmallTransaction;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FairQueue;
import io.oncefs.runtime.FairShares;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admits the requests of users to a master. Each kind of request has a limit that fits into the
 * queue behind it, so a user who is held to a fair share here cannot fill that queue. A heavy user
 * is also delayed while lighter ones wait. Thread-safe.
 */
final class RequestShares {
  private static final long LOGGED_BYTES_MAX = 24 << 20;
  private static final int READS_MAX = 16_384;

  private final FairShares changes;
  private final FairShares smallFiles;
  private final FairShares tails;
  private final FairShares transactions;
  private final FairShares reads;
  private final FairShares watchers;
  private final FairQueue logTurns;
  private final FairQueue readTurns;

  RequestShares(Clock clock, EventLoop loop, MasterMetrics metrics, int queuedChangesMax) {
    Runnable onDelay = metrics.delayedRequests()::inc;
    this.logTurns = new FairQueue(clock, loop, onDelay);
    this.readTurns = new FairQueue(clock, loop, onDelay);
    // The first three kinds share the queue of the log.
    this.changes = new FairShares(clock, LOGGED_BYTES_MAX, queuedChangesMax / 2);
    this.smallFiles = new FairShares(clock, SmallFileWriter.BYTES_MAX, queuedChangesMax / 4);
    this.tails = new FairShares(clock, Long.MAX_VALUE, queuedChangesMax / 4);
    this.transactions = new FairShares(clock, RoundCoordinator.BYTES_MAX, Integer.MAX_VALUE);
    this.reads = new FairShares(clock, Long.MAX_VALUE, READS_MAX);
    this.watchers = new FairShares(clock, Long.MAX_VALUE, FeedPolls.WAITING_MAX);
  }

  /** Serves a request with an answer that releases its room, or refuses it. */
  void admit(
      String user,
      MasterRequest sent,
      Consumer<MasterReply> answer,
      Consumer<Consumer<MasterReply>> serve) {
    MasterRequest request = sent instanceof MasterRequest.Witnessed read ? read.query() : sent;
    FairShares queue = user.equals(FairShares.NO_USER) ? null : queueOf(request);
    if (queue == null) {
      serve.accept(answer);
      return;
    }
    long bytes = bytesOf(request);
    if (queue.tryAcquire(user, bytes)) {
      startInTurn(
          queue,
          user,
          bytes,
          ticket ->
              serve.accept(reply -> {
                queue.release(user, bytes);
                ticket.finish(!(reply instanceof Failed));
                answer.accept(reply);
              }));
    } else {
      answer.accept(
          new Failed(
              Code.UNAVAILABLE,
              "the master is overloaded, and has no room for further requests of " + user,
              Failed.SHARE_FULL));
    }
  }

  /** Watchers wait on purpose, and all writers of a file need its tail, so neither is delayed. */
  private void startInTurn(
      FairShares queue, String user, long bytes, Consumer<FairQueue.Ticket> start) {
    if (queue.equals(watchers) || queue.equals(tails)) {
      start.accept(FairQueue.Ticket.NONE);
    } else {
      (queue.equals(reads) ? readTurns : logTurns).submit(user, bytes, start);
    }
  }

  /** Returns null for the requests that are answered at once, or that only administrators send. */
  private @Nullable FairShares queueOf(MasterRequest request) {
    return switch (request) {
      case CommitSmallTransaction _, BeginAndCommit _ -> transactions;
      case PutFile put when put.content().length() > 0 -> smallFiles;
      case MasterRequest.Change _ -> changes;
      case MasterRequest.OpenTail _, MasterRequest.SealChunk _ -> tails;
      case MasterRequest.ReadFeed read when read.waitMillis() > 0 -> watchers;
      case MasterRequest.Query _ -> reads;
      default -> null;
    };
  }

  private static long bytesOf(MasterRequest request) {
    if (request instanceof CommitSmallTransaction || request instanceof BeginAndCommit) {
      return RoundCoordinator.costOf((MasterRequest.Change) request);
    } else if (request instanceof PutFile put && put.content().length() > 0) {
      return SmallFileWriter.costOf(put);
    }
    return request instanceof MasterRequest.Change change ? Proposer.sizeOf(change) : 0;
  }

  List<UserLoad> loads() {
    return UserLoad.sum(
        Stream.of(changes, smallFiles, tails, transactions, reads, watchers)
            .flatMap(FairShares::loads));
  }
}
