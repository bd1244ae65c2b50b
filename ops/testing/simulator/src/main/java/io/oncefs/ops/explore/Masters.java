package io.oncefs.ops.explore;

import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.UncommittedParts;
import io.oncefs.master.seal.SealCoordinator;
import io.oncefs.master.seal.SealEffect;
import io.oncefs.ops.explore.Message.ReplyTo;
import io.oncefs.ops.explore.Message.Stream;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TimeMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Models the masters that seal the first chunk. A fence may reach any replica at any time. A
 * coordinator may conclude at any time from any subset of the replies so far, as if the others were
 * late or their leases had expired. It therefore does not matter which coordinator sent which
 * fence. Sets of servers are bit masks.
 */
final class Masters implements Part {
  /** A fence reaches a server. */
  record Fence(int server) {}

  /** A server answers a fence. */
  record Answered(int server, ChunkReply reply) {}

  /** A coordinator concludes from the replies of these servers. */
  record Conclude(int from) {}

  /** A server learns the seal decision. */
  record Notify(int server) {}

  /** A server has restarted, and registers before it takes part. */
  record Started(int server) {}

  /** A core asks for a chunk's description. */
  record Describe(
      int server, long generation, ChunkId requester, MasterQuery question, ChunkId about) {}

  /**
   * The state that determines the possible next steps.
   *
   * @param fencing the servers that have received a fence and not replied
   * @param answered the servers that have replied
   * @param notified the servers that know the decision
   */
  record View(int fencing, int answered, int notified, int proposals, boolean decided) {
    /** Whether some coordinator has yet to conclude. */
    boolean isSealing(Scope scope) {
      return proposals < scope.coordinators();
    }

    boolean mayFence(int server) {
      return ((fencing | answered) & 1 << server) == 0;
    }

    boolean mayNotify(int server) {
      return decided && (notified & 1 << server) == 0;
    }
  }

  private final Scope scope;
  private final DecisionLog decisionLog;
  private final TreeMap<ChunkId, ChunkInfo> chunks = new TreeMap<>();
  private final ChunkDescription first;
  private final ChunkId chunk;
  private final List<Replica> replicas;
  private final TreeMap<Integer, Fenced> answers = new TreeMap<>();
  private int fencing;
  private int notified;
  private int proposals;
  private @Nullable Position decided;

  /** Creates the masters with the first chunk already logged. */
  Masters(Scope scope, Map<List<Command>, DecisionLog.Logged> resultCache) {
    this.scope = scope;
    this.decisionLog = new DecisionLog(resultCache);
    ChunkInfo initial = decisionLog.begin();
    this.first = initial.description();
    this.chunk = first.chunk();
    this.replicas = decisionLog.replicas(0);
    chunks.put(chunk, initial);
  }

  ChunkDescription firstChunk() {
    return first;
  }

  /** Returns the request that tells a primary to open a newly logged chunk. */
  static Output.Sent open(ChunkDescription chunk) {
    int primary = DecisionLog.number(chunk.primary().store());
    ChunkRequest order = new ChunkRequest.OpenChunk(chunk);
    return new Output.Sent(
        new Stream("master", "s" + primary, order.lane().name()),
        new Message.Request(primary, order, new ReplyTo.Nobody()));
  }

  @Override
  public void handle(Object event, List<Output> outputs) {
    switch (event) {
      case Fence fence -> {
        fencing |= 1 << fence.server();
        deliver(
            fence.server(), new ChunkRequest.Fence(chunk), new ReplyTo.ToCoordinators(), outputs);
      }
      case Answered answered -> {
        fencing &= ~(1 << answered.server());
        if (answered.reply() instanceof Fenced fenced) {
          answers.put(answered.server(), fenced);
        }
      }
      case Conclude conclude -> conclude(conclude.from(), outputs);
      case Notify notification -> {
        notified |= 1 << notification.server();
        Position at = decided;
        Checks.invariant(
            at != null, "nothing is decided that server %s could be told", notification);
        deliver(
            notification.server(),
            new ChunkRequest.Sealed(chunk, at),
            new ReplyTo.Nobody(),
            outputs);
      }
      case Started started -> {
        // Requests that the server lost in its crash may be sent again.
        fencing &= ~(1 << started.server());
        notified &= ~(1 << started.server());
        decisionLog.started(started.server());
      }
      default -> describe((Describe) event, outputs);
    }
  }

  private static void deliver(
      int server, ChunkRequest request, ReplyTo replyTo, List<Output> outputs) {
    outputs.add(new Output.Delivered(server, new Message.Request(server, request, replyTo)));
  }

  private void describe(Describe query, List<Output> outputs) {
    ChunkInfo info = chunks.get(query.about());
    Checks.invariant(info != null, "server %s asks for an unknown chunk", query);
    outputs.add(
        new Output.Sent(
            new Stream("master", "s" + query.server(), "TOLD"),
            new Message.MasterAnswer(
                query.server(),
                query.generation(),
                query.requester(),
                query.question(),
                new MasterReply.Chunk(info))));
  }

  private void conclude(int from, List<Output> outputs) {
    proposals++;
    SealCoordinator coordinator =
        new SealCoordinator(
            chunk, replicas, /* restored= */ false, VoteTimeouts.DEFAULT.sealGraceNanos());
    List<SealEffect> effects = new ArrayList<>(coordinator.begin());
    for (Map.Entry<Integer, Fenced> each : answers.entrySet()) {
      if ((from & 1 << each.getKey()) != 0) {
        effects.addAll(coordinator.fenced(DecisionLog.store(each.getKey()), each.getValue(), 0));
      }
    }
    Set<StoreId> expired = Set.copyOf(coordinator.awaited());
    effects.addAll(coordinator.wake(expired, 0));
    for (SealEffect each : effects) {
      Checks.invariant(
          !(each instanceof SealEffect.Alarm), "an alarm was raised without any damage: %s", each);
      if (each instanceof SealEffect.Propose propose) {
        log(propose, outputs);
      }
    }
  }

  private void log(SealEffect.Propose propose, List<Output> outputs) {
    Result result =
        decisionLog.log(
            new Command.Seal(
                chunk,
                propose.at(),
                propose.valid(),
                scope.retry() ? decisionLog.candidates(1) : null,
                null,
                0,
                UncommittedParts.NONE,
                TimeMarks.NONE));
    if (!(result instanceof Result.Decided decision)) {
      throw new IllegalStateException("a seal was not logged: " + result);
    }
    Position at = decision.chunk().sealedAt();
    if (at == null) {
      throw new IllegalStateException("a decision without a position: " + decision);
    }
    outputs.add(
        new Output.Delivered(
            World.ORACLE, new OraclePart.Sealed(chunk, at, decision.first(), propose.valid())));
    if (decision.first()) {
      decided = at;
      chunks.put(chunk, decision.chunk());
    }
    reportGoals(propose, decision.first(), at, outputs);
    Result.Tail tail = decision.nextTail();
    if (tail != null && tail.opened()) {
      ChunkDescription next = tail.chunk().description();
      chunks.put(next.chunk(), tail.chunk());
      outputs.add(open(next));
      if (scope.begins(Scope.Beginning.OPENING)) {
        // The record that opened the writer in the first chunk may have been cut off.
        outputs.add(Writer.open(next));
      }
      outputs.add(Writer.retry(next, scope));
      if (scope.begins(Scope.Beginning.TURN)) {
        outputs.add(Writer.other(next));
      }
    }
  }

  private void reportGoals(
      SealEffect.Propose propose, boolean first, Position at, List<Output> outputs) {
    if (first) {
      // Batch 0 and the record that opened the writer precede the appends.
      long appends = at.lsn() - 2 - scope.appendsBefore();
      outputs.add(new Output.Reached(sealed(Math.max(0, appends))));
      if (propose.valid().size() == 1) {
        outputs.add(new Output.Reached(CoverageGoal.ONE_VALID_COPY));
      }
    } else {
      outputs.add(new Output.Reached(CoverageGoal.LATER_PROPOSAL));
      if (!propose.at().equals(at)) {
        outputs.add(new Output.Reached(CoverageGoal.OTHER_PROPOSAL));
      }
    }
  }

  private static CoverageGoal sealed(long appends) {
    return appends == 0
        ? CoverageGoal.SEALED_WITHOUT_APPENDS
        : appends == 1 ? CoverageGoal.SEALED_WITH_SOME : CoverageGoal.SEALED_WITH_ALL;
  }

  @Override
  public View view() {
    int answered = 0;
    for (int each : answers.keySet()) {
      answered |= 1 << each;
    }
    return new View(fencing, answered, notified, proposals, decided != null);
  }

  @Override
  public Object finalState() {
    return List.of(decisionLog, decided == null ? List.of() : decided);
  }

  /**
   * Omits the fence replies once all coordinators have concluded, because nothing reads them any
   * more.
   */
  @Override
  public Object stateKey() {
    boolean over = proposals == scope.coordinators();
    return List.of(
        decisionLog,
        over ? List.of() : List.of(fencing, answers),
        notified,
        proposals,
        decided == null ? List.of() : decided);
  }
}
