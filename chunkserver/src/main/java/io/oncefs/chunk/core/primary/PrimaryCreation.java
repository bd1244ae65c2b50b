package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.chunk.core.replica.ReplicaChecks;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this server becomes the primary of a chunk. Normally the master says so first. If
 * a client arrives earlier, its requests wait for a limited time while the master is asked, once.
 */
public final class PrimaryCreation {
  private final ServerContext standing;
  private final ChunkId chunk;
  private final Replica replica;
  private final List<Parked> parked = new ArrayList<>();
  private boolean asked;
  private boolean overdue;

  /** A request, and who waits for its answer. */
  public record Parked(ChunkRequest request, Consumer<ChunkReply> answer) {}

  public PrimaryCreation(ServerContext standing, ChunkId chunk, Replica replica) {
    this.standing = standing;
    this.chunk = chunk;
    this.replica = replica;
  }

  /** A request that only the primary could answer. */
  public void onRequest(ChunkRequest request, Consumer<ChunkReply> answer, Effects effects) {
    if (isUnheardOf()) {
      park(request, answer, effects);
      return;
    }
    boolean otherLeads = replica.state() == ReplicaState.OPEN || !isLedHere(replica.description());
    effects.reply(answer, otherLeads ? Refusals.notHere(chunk) : Refusals.notTail(chunk));
  }

  /** Whether nothing is known here of the chunk, and it may yet be opened. */
  private boolean isUnheardOf() {
    return replica.state() == ReplicaState.ABSENT && chunk.value() >= standing.floor();
  }

  private boolean isLedHere(@Nullable ChunkDescription description) {
    return description == null || description.primary().store().equals(standing.store());
  }

  private void park(ChunkRequest request, Consumer<ChunkReply> answer, Effects effects) {
    parked.add(new Parked(request, answer));
    if (parked.size() == 1) {
      effects.timer(ChunkTimer.LOOKUP, standing.settings().startNanos());
    }
    if (!asked) {
      asked = true;
      effects.add(new Effect.AskMaster(MasterQuery.DESCRIBE, new DescribeChunk(chunk)));
    }
  }

  /** The master's answer: the chunk, if it is open. Who waits is told if it is not. */
  public @Nullable ChunkDescription onDescribed(MasterReply reply, Effects effects) {
    if (!(reply instanceof MasterReply.Chunk known)) {
      refuse(Refusals.notHere(chunk), effects);
      return null;
    } else if (!known.chunk().isOpen()) {
      refuse(Refusals.notTail(chunk), effects);
      return null;
    }
    return known.chunk().description();
  }

  /**
   * Why this server does not lead a chunk that the master has opened; null if it is to. Who waits
   * is told too, unless the chunk can never begin here: then it is for the seal that they wait.
   */
  public @Nullable Refused refusal(ChunkDescription description, Effects effects) {
    if (!ReplicaChecks.isPossible(description)) {
      return Refusals.invalid("there is no such chunk: " + description);
    } else if (mayLead(description)) {
      return null;
    }
    boolean ledHere = isLedHere(description);
    if (ledHere && isUnheardOf()) {
      neverToBegin(effects);
      return Refusals.notTail(chunk);
    }
    Refused refusal = ledHere ? Refusals.notTail(chunk) : Refusals.notHere(chunk);
    refuse(refusal, effects);
    return refusal;
  }

  /** Whether it was opened for this start of the server to lead, which has nothing of it yet. */
  private boolean mayLead(ChunkDescription description) {
    return isUnheardOf()
        && isLedHere(description)
        && ReplicaChecks.openedByThisStart(standing, description);
  }

  /** Opened for an earlier start of this server, which ended before it had stored anything. */
  private void neverToBegin(Effects effects) {
    standing.meter().sealAsked(SealReason.PRIMARY_RESTARTED);
    effects.add(
        new Effect.AskMaster(
            MasterQuery.SEAL,
            new SealChunk(chunk, SealReason.PRIMARY_RESTARTED, null, !parked.isEmpty())));
  }

  /** Whether the master has yet to say what the chunk is, or what becomes of it. */
  public boolean isAsked() {
    return asked;
  }

  /** Whether no request waits here, and no answer of the master is due. */
  public boolean isIdle() {
    return parked.isEmpty() && !asked;
  }

  /** It is known what the chunk is: all that waited, in the order they came. */
  public List<Parked> take() {
    asked = false;
    List<Parked> taken = List.copyOf(parked);
    parked.clear();
    return taken;
  }

  /** It is known that they are in the wrong place. */
  public void refuse(Refused refusal, Effects effects) {
    take().forEach(each -> effects.reply(each.answer(), refusal));
  }

  /** The bound has passed. */
  public void setOverdue() {
    overdue = true;
  }

  /** Has those ask again who have waited for too long. */
  public void endOfDrain(Effects effects) {
    if (overdue) {
      overdue = false;
      Refused later =
          new Refused(Code.UNAVAILABLE, 0, "the master does not say what " + chunk + " is");
      parked.forEach(each -> effects.reply(each.answer(), later));
      parked.clear();
    }
  }
}
