package io.oncefs.chunk.core;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.chunk.core.primary.Primary;
import io.oncefs.chunk.core.primary.PrimaryCreation;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.core.replica.StoredChunk;
import io.oncefs.chunk.core.replica.WriterAge;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.CloseWriter;
import io.oncefs.protocol.ChunkRequest.CommitNotice;
import io.oncefs.protocol.ChunkRequest.CommitParts;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.ListWriters;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.ChunkRequest.RemoveWriter;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.ChunkRequest.StoreSealed;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.WriterTable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one chunk on one server: its replica and, if this server leads it, its
 * primary. One thread calls all methods, and each adds the actions that it needs to {@code
 * effects}.
 *
 * <p>The caller calls {@link #endOfDrain} after each group of events, and {@link #storing} when it
 * hands a write unit to the disk. Later it calls either {@link #storeFull}, or {@link #persisted}
 * before it runs the effects that waited for the unit. More events may arrive in between.
 */
public final class ChunkCore {
  private final ServerContext context;
  private final ChunkId chunk;
  private final Replica replica;
  private final PrimaryCreation creation;
  private final WriterAge writerAge;
  private @Nullable Primary primary;

  /**
   * @param stored null if the store has nothing of the chunk
   */
  public ChunkCore(ServerContext context, ChunkId chunk, @Nullable StoredChunk stored) {
    this.context = context;
    this.chunk = chunk;
    this.replica =
        stored == null ? Replica.absent(context, chunk) : Replica.stored(context, stored);
    this.creation = new PrimaryCreation(context, chunk, replica);
    this.writerAge = new WriterAge(context.settings().retireNanos());
  }

  /** Handles a request from a client, another chunkserver or a master. */
  public void onRequest(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (replica.state() == ReplicaState.COPYING) {
      effects.reply(answer, Refusals.copying(chunk));
    } else if (request instanceof Append
        || request instanceof OpenWriter
        || request instanceof CloseWriter
        || request instanceof ReturnTurn
        || request instanceof PrepareParts
        || request instanceof ChunkRequest.Replay
        || request instanceof RemoveWriter
        || request instanceof ListWriters) {
      onWriter(request, answer, now, effects);
    } else if (request instanceof Prepare prepare) {
      onPrepare(prepare, answer, now, effects);
    } else if (request instanceof CommitNotice notice) {
      onCommitNotice(notice, answer, effects);
    } else if (request instanceof CommitParts parts) {
      if (primary != null) {
        primary.onRoundCommitted(parts.decidedLsn(), now, effects);
      }
      effects.reply(answer, new ChunkReply.Done());
    } else if (request instanceof StoreSealed store) {
      if (context.registered()) {
        replica.storeSealed(store, answer, effects);
      } else {
        effects.reply(answer, Refusals.NOT_REGISTERED);
      }
    } else if (request instanceof Fence) {
      replica.fence(answer, effects);
    } else if (request instanceof Sealed sealed) {
      Effect done = new Effect.Reply(answer, new ChunkReply.Done());
      replica.seal(sealed.sealedAt(), answer, done, effects);
    } else if (request instanceof OpenChunk open) {
      onOpenChunk(open.description(), answer, now, effects);
    } else if (request instanceof FetchWriters fetch) {
      onFetchWriters(fetch, answer, now, effects);
    } else if (request instanceof CommittedLength) {
      onCommittedLength(request, answer, now, effects);
    } else {
      effects.reply(answer, Refusals.invalid("unsupported request: " + request));
    }
    syncWithReplica(effects);
  }

  private void onWriter(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!context.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      primary.admit(request, answer, now, effects);
    } else {
      creation.onRequest(request, answer, effects);
    }
  }

  private void onPrepare(Prepare prepare, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!context.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      effects.reply(answer, Refusals.invalid("this server leads " + chunk + " itself"));
    } else {
      boolean absent = replica.state() == ReplicaState.ABSENT;
      replica.prepare(prepare, answer, effects);
      if (absent && replica.state() == ReplicaState.OPEN) {
        writerAge.start(now);
      }
    }
  }

  private void onCommitNotice(CommitNotice notice, Consumer<ChunkReply> answer, Effects effects) {
    if (primary != null || notice.committed() > replica.view().prepared().lsn()) {
      effects.reply(answer, Refusals.invalid(chunk + " is not committed that far: " + notice));
    } else {
      replica.commit(notice.committed());
      effects.reply(answer, new ChunkReply.Done());
    }
  }

  private void onOpenChunk(
      ChunkDescription description, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!context.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      effects.reply(answer, new ChunkReply.Done());
    } else {
      Refused refusal = creation.refusal(description, effects);
      if (refusal == null) {
        becomePrimary(description, now, effects);
      }
      effects.reply(answer, refusal == null ? new ChunkReply.Done() : refusal);
    }
  }

  private void becomePrimary(ChunkDescription description, long now, Effects effects) {
    primary = new Primary(context, replica, description, now);
    primary.begin(now, effects);
    creation.take().forEach(each -> onRequest(each.request(), each.answer(), now, effects));
  }

  private void onFetchWriters(
      FetchWriters fetch, Consumer<ChunkReply> answer, long now, Effects effects) {
    Position at = fetch.sealedAt();
    WriterTable table = primary == null ? null : primary.tableAt(at, now);
    Effect then =
        table == null
            ? new Effect.SendWriterTable(chunk, at, writerTableAgeNanos(now), answer)
            : new Effect.Reply(answer, new ChunkReply.Writers(table));
    replica.seal(at, answer, then, effects);
  }

  private long writerTableAgeNanos(long now) {
    return primary == null ? writerAge.nanos(now) : primary.writerTableAgeNanos(now);
  }

  private void onCommittedLength(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (primary != null) {
      primary.onCommittedLength(request, answer, now, effects);
    } else if (replica.state() == ReplicaState.ABSENT && !context.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else {
      creation.onRequest(request, answer, effects);
    }
  }

  /** Tells the primary, or the writer age, that the local replica was fenced or sealed. */
  private void syncWithReplica(Effects effects) {
    if (primary == null) {
      writerAge.onReplicaState(replica.state(), effects);
      return;
    }
    switch (replica.state()) {
      case SEALED -> primary.onSealed(effects);
      case FENCED -> primary.onFenced(effects);
      case OPEN, ABSENT, COPYING -> {}
    }
  }

  /** Deletes the replica, as a master has commanded. */
  public void onDrop(Consumer<ChunkReply> answer, Effects effects) {
    if (primary != null) {
      primary.onSealed(effects);
      endPrimary();
    }
    creation.refuse(Refusals.notTail(chunk), effects);
    replica.drop(new Effect.Reply(answer, new ChunkReply.Done()), effects);
  }

  private void endPrimary() {
    if (primary != null) {
      primary.end();
      primary = null;
    }
  }

  /** Stores the next frame of a copy, and answers with the new position. */
  public void onCopy(ChunkReply.Batches frame, Consumer<ChunkReply> answer, Effects effects) {
    replica.copy(frame, answer, effects);
  }

  /** Seals a complete copy, if it ends at the expected position. */
  public void onCopied(Position sealedAt, Consumer<ChunkReply> answer, Effects effects) {
    Effect done = new Effect.Reply(answer, new ChunkReply.Done());
    replica.seal(sealedAt, answer, done, effects);
  }

  /** Handles the reply to an {@link Effect.Send}. */
  public void onReply(AwaitedReply awaited, ChunkReply reply, long now, Effects effects) {
    if (primary != null && awaited instanceof AwaitedReply.VoteOf vote) {
      primary.onVote(vote, reply, now, effects);
    } else if (primary != null && awaited instanceof AwaitedReply.Writers writers) {
      primary.onWriters(writers, reply, now, effects);
    }
  }

  /** Handles the failure of an {@link Effect.Send}. */
  public void onCallFailed(AwaitedReply awaited, long now, Effects effects) {
    if (primary != null && awaited instanceof AwaitedReply.VoteOf) {
      primary.onPrepareFailed(effects);
    } else if (primary != null && awaited instanceof AwaitedReply.Writers writers) {
      primary.onWriters(writers, null, now, effects);
    }
  }

  /** Handles the local replica's reply to a prepare. */
  public void onOwnVote(Effect.LocalVote vote, long now, Effects effects) {
    if (primary != null) {
      primary.onVote(new AwaitedReply.VoteOf(0, vote.lsn()), vote.reply(), now, effects);
    }
    syncWithReplica(effects);
  }

  /** Handles the reply to an {@link Effect.AskMaster}. */
  public void onMaster(MasterQuery query, MasterReply reply, long now, Effects effects) {
    if (query == MasterQuery.SEAL) {
      onSealAnswer(reply, effects);
    } else if (primary != null && query == MasterQuery.LEADER) {
      primary.onLeaderConfirmed(now);
    } else if (primary != null) {
      primary.onDescribed(reply, effects);
    } else if (creation.isLookupPending()) {
      onDescribed(reply, now, effects);
    }
  }

  private void onSealAnswer(MasterReply reply, Effects effects) {
    if (reply instanceof MasterReply.SealDecided decided) {
      // Apply the decision now. The master also resends it until this replica confirms it.
      Consumer<ChunkReply> noReply = ignored -> {};
      Effect done = new Effect.Reply(noReply, new ChunkReply.Done());
      replica.seal(decided.at(), noReply, done, effects);
    }
    if (primary != null) {
      primary.onSealAnswer(reply, effects);
    }
    creation.refuse(Refusals.notTail(chunk), effects);
    syncWithReplica(effects);
  }

  private void onDescribed(MasterReply reply, long now, Effects effects) {
    ChunkDescription open = creation.onDescribed(reply, effects);
    if (open != null) {
      onOpenChunk(open, ignored -> {}, now, effects);
    }
  }

  /** Handles an expired timer. */
  public void onTimer(ChunkTimer timer, Effects effects) {
    if (timer == ChunkTimer.LOOKUP) {
      creation.setOverdue();
    } else if (timer == ChunkTimer.RETIRE) {
      endPrimary();
      writerAge.forget();
    } else if (primary != null) {
      primary.onTimer(timer, effects);
    }
  }

  /** Asks for a seal after a restart, because the chunk cannot continue on this server. */
  public void onRestarted(Effects effects) {
    if (replica.state() == ReplicaState.FENCED && replica.description() != null) {
      context.meter().sealRequested(SealReason.PRIMARY_RESTARTED);
      effects.add(
          new Effect.AskMaster(
              MasterQuery.SEAL, new SealChunk(chunk, SealReason.PRIMARY_RESTARTED, null, false)));
    }
  }

  /** Called after all queued events have been handled. */
  public void endOfDrain(long now, Effects effects) {
    creation.endOfDrain(effects);
    if (primary != null) {
      primary.endOfDrain(now, effects);
    }
  }

  /**
   * Notes that the unit with all changes so far is being written. Later changes go into the next
   * one.
   */
  public void storing() {
    replica.storing();
  }

  /** Notes that the unit that was being written is durable. */
  public void persisted() {
    replica.persisted();
  }

  /** Rolls back everything that is not durable, because the disk is full. */
  public void storeFull(Effects effects) {
    replica.storeFull(effects);
    syncWithReplica(effects);
  }

  public ChunkId chunk() {
    return chunk;
  }

  /** Returns the durable state, for readers. */
  public ReplicaView view() {
    return replica.view();
  }

  /** Whether this core can be discarded, because the store has all of its state. */
  public boolean isEvictable() {
    ReplicaView view = replica.view();
    return primary == null
        && !writerAge.isRetiring()
        && creation.isIdle()
        && replica.state() == view.state()
        && (view.state() == ReplicaState.ABSENT
            || view.state() == ReplicaState.COPYING
            || view.isSealed()
            || view.description() == null);
  }

  /** Whether this server is the chunk's primary and still sends prepares. */
  public boolean isLeading() {
    return primary != null && primary.isLeading();
  }
}
