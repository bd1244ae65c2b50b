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
  private final ServerContext context;
  private final ChunkId chunk;
  private final Replica replica;
  private final List<Parked> parked = new ArrayList<>();
  private boolean lookupPending;
  private boolean overdue;

  /** A request and the callback for its reply. */
  public record Parked(ChunkRequest request, Consumer<ChunkReply> answer) {}

  public PrimaryCreation(ServerContext context, ChunkId chunk, Replica replica) {
    this.context = context;
    this.chunk = chunk;
    this.replica = replica;
  }

  /** Handles a request that only a primary can answer. */
  public void onRequest(ChunkRequest request, Consumer<ChunkReply> answer, Effects effects) {
    if (isNew()) {
      park(request, answer, effects);
      return;
    }
    boolean otherLeads = replica.state() == ReplicaState.OPEN || !isLedHere(replica.description());
    effects.reply(answer, otherLeads ? Refusals.notHere(chunk) : Refusals.notTail(chunk));
  }

  /** Whether this server has nothing of the chunk, and may still open it. */
  private boolean isNew() {
    return replica.state() == ReplicaState.ABSENT && chunk.value() >= context.floor();
  }

  private boolean isLedHere(@Nullable ChunkDescription description) {
    return description == null || description.primary().store().equals(context.store());
  }

  private void park(ChunkRequest request, Consumer<ChunkReply> answer, Effects effects) {
    parked.add(new Parked(request, answer));
    if (parked.size() == 1) {
      effects.timer(ChunkTimer.LOOKUP, context.settings().startNanos());
    }
    if (!lookupPending) {
      lookupPending = true;
      effects.add(new Effect.AskMaster(MasterQuery.DESCRIBE, new DescribeChunk(chunk)));
    }
  }

  /**
   * Handles the master's answer. Returns the chunk if it is open, and otherwise refuses the parked
   * requests.
   */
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
   * Returns why this server does not become the primary of an open chunk, or null if it does. The
   * parked requests are refused too, unless this call asks for a seal; they then wait for it.
   */
  public @Nullable Refused refusal(ChunkDescription description, Effects effects) {
    if (!ReplicaChecks.isValid(description)) {
      return Refusals.invalid("there is no such chunk: " + description);
    } else if (mayLead(description)) {
      return null;
    }
    boolean ledHere = isLedHere(description);
    if (ledHere && isNew()) {
      sealAbandoned(effects);
      return Refusals.notTail(chunk);
    }
    Refused refusal = ledHere ? Refusals.notTail(chunk) : Refusals.notHere(chunk);
    refuse(refusal, effects);
    return refusal;
  }

  /** Whether the chunk names this generation of the server as its primary, and is new here. */
  private boolean mayLead(ChunkDescription description) {
    return isNew()
        && isLedHere(description)
        && ReplicaChecks.isOfCurrentGeneration(context, description);
  }

  /** Asks to seal a chunk that was opened for an earlier generation, which stored nothing of it. */
  private void sealAbandoned(Effects effects) {
    context.meter().sealRequested(SealReason.PRIMARY_RESTARTED);
    effects.add(
        new Effect.AskMaster(
            MasterQuery.SEAL,
            new SealChunk(chunk, SealReason.PRIMARY_RESTARTED, null, !parked.isEmpty())));
  }

  /** Whether an answer of the master is outstanding. */
  public boolean isLookupPending() {
    return lookupPending;
  }

  /** Whether no request is parked and no answer of the master is outstanding. */
  public boolean isIdle() {
    return parked.isEmpty() && !lookupPending;
  }

  /** Ends the lookup. Removes and returns the parked requests, in order of arrival. */
  public List<Parked> take() {
    lookupPending = false;
    List<Parked> taken = List.copyOf(parked);
    parked.clear();
    return taken;
  }

  /** Refuses all parked requests. */
  public void refuse(Refused refusal, Effects effects) {
    take().forEach(each -> effects.reply(each.answer(), refusal));
  }

  /** Notes that the lookup has timed out. */
  public void setOverdue() {
    overdue = true;
  }

  /** Tells the parked requests to retry if the lookup has timed out. */
  public void endOfDrain(Effects effects) {
    if (overdue) {
      overdue = false;
      Refused retry =
          new Refused(Code.UNAVAILABLE, 0, "the master does not say what " + chunk + " is");
      parked.forEach(each -> effects.reply(each.answer(), retry));
      parked.clear();
    }
  }
}
