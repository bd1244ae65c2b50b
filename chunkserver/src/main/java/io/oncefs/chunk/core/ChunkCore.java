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
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.ListWriters;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.ChunkRequest.RemoveWriter;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.WriterTable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One chunk on one server: what it holds of it and, where it leads, what it decides. Single-writer:
 * every method is called from the same place, one at a time, and says what it wants done in {@code
 * effects}. After the events of a drain comes {@link #endOfDrain}. When the disk gets the unit with
 * what the core wants stored, {@link #storing}; then, maybe after more events, {@link #persisted}
 * before anything of {@code then} is done, or {@link #storeFull}.
 */
public final class ChunkCore {
  private final ServerContext standing;
  private final ChunkId chunk;
  private final Replica replica;
  private final PrimaryCreation creation;
  private final WriterAge holding;
  private @Nullable Primary primary;

  /**
   * @param stored null if the store knows nothing of the chunk
   */
  public ChunkCore(ServerContext standing, ChunkId chunk, @Nullable StoredChunk stored) {
    this.standing = standing;
    this.chunk = chunk;
    this.replica =
        stored == null ? Replica.absent(standing, chunk) : Replica.stored(standing, stored);
    this.creation = new PrimaryCreation(standing, chunk, replica);
    this.holding = new WriterAge(standing.settings().retireNanos());
  }

  /** A request of another server, a client, or the master. */
  public void onRequest(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (replica.state() == ReplicaState.COPYING) {
      effects.reply(answer, Refusals.copying(chunk));
    } else if (request instanceof Append
        || request instanceof OpenWriter
        || request instanceof CloseWriter
        || request instanceof ReturnTurn
        || request instanceof RemoveWriter
        || request instanceof ListWriters) {
      onWriter(request, answer, now, effects);
    } else if (request instanceof Prepare prepare) {
      onPrepare(prepare, answer, now, effects);
    } else if (request instanceof CommitNotice notice) {
      onCommitNotice(notice, answer, effects);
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
    followReplica(effects);
  }

  private void onWriter(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!standing.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      primary.admit(request, answer, now, effects);
    } else {
      creation.onRequest(request, answer, effects);
    }
  }

  private void onPrepare(Prepare prepare, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!standing.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      effects.reply(answer, Refusals.invalid("this server leads " + chunk + " itself"));
    } else {
      boolean absent = replica.state() == ReplicaState.ABSENT;
      replica.prepare(prepare, answer, effects);
      if (absent && replica.state() == ReplicaState.OPEN) {
        holding.begins(now);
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
    if (!standing.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else if (primary != null) {
      effects.reply(answer, new ChunkReply.Done());
    } else {
      Refused refusal = creation.refusal(description, effects);
      if (refusal == null) {
        lead(description, now, effects);
      }
      effects.reply(answer, refusal == null ? new ChunkReply.Done() : refusal);
    }
  }

  private void lead(ChunkDescription description, long now, Effects effects) {
    primary = new Primary(standing, replica, description, now);
    primary.begin(now, effects);
    creation.take().forEach(each -> onRequest(each.request(), each.answer(), now, effects));
  }

  private void onFetchWriters(
      FetchWriters fetch, Consumer<ChunkReply> answer, long now, Effects effects) {
    Position at = fetch.sealedAt();
    WriterTable table = primary == null ? null : primary.tableAt(at, now);
    Effect then =
        table == null
            ? new Effect.GiveWriters(chunk, at, heldNanos(now), answer)
            : new Effect.Reply(answer, new ChunkReply.Writers(table));
    replica.seal(at, answer, then, effects);
  }

  private long heldNanos(long now) {
    return primary == null ? holding.nanos(now) : primary.writersForNanos(now);
  }

  private void onCommittedLength(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (primary != null) {
      primary.length(request, answer, now, effects);
    } else if (replica.state() == ReplicaState.ABSENT && !standing.registered()) {
      effects.reply(answer, Refusals.NOT_REGISTERED);
    } else {
      creation.onRequest(request, answer, effects);
    }
  }

  /** The primary goes by what its own replica has become. */
  private void followReplica(Effects effects) {
    if (primary == null) {
      holding.follow(replica.state(), effects);
      return;
    }
    switch (replica.state()) {
      case SEALED -> primary.sealed(effects);
      case FENCED -> primary.fencedHere(effects);
      case OPEN, ABSENT, COPYING -> {}
    }
  }

  /** Nothing of the chunk is needed here any more, by order of the master. */
  public void onDrop(Consumer<ChunkReply> answer, Effects effects) {
    if (primary != null) {
      primary.sealed(effects);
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

  /** More of a copy that the master has ordered; answered with where it stands then. */
  public void onCopy(ChunkReply.Batches frame, Consumer<ChunkReply> answer, Effects effects) {
    replica.copy(frame, answer, effects);
  }

  /** All of a copy has come: from now on it is as good as any, if it ends where it should. */
  public void onCopied(Position sealedAt, Consumer<ChunkReply> answer, Effects effects) {
    Effect done = new Effect.Reply(answer, new ChunkReply.Done());
    replica.seal(sealedAt, answer, done, effects);
  }

  /** The answer to an {@link Effect.Send}. */
  public void onAnswer(AwaitedReply awaited, ChunkReply reply, long now, Effects effects) {
    if (primary != null && awaited instanceof AwaitedReply.VoteOf vote) {
      primary.onVote(vote, reply, now, effects);
    } else if (primary != null && awaited instanceof AwaitedReply.Writers writers) {
      primary.onWriters(writers, reply, now, effects);
    }
  }

  /** There will be no answer to an {@link Effect.Send}. */
  public void onNoAnswer(AwaitedReply awaited, long now, Effects effects) {
    if (primary != null && awaited instanceof AwaitedReply.VoteOf) {
      primary.onBroken(effects);
    } else if (primary != null && awaited instanceof AwaitedReply.Writers writers) {
      primary.onWriters(writers, null, now, effects);
    }
  }

  /** How this server's own replica took a prepare. */
  public void onOwnVote(Effect.OwnVote vote, long now, Effects effects) {
    if (primary != null) {
      primary.onVote(new AwaitedReply.VoteOf(0, vote.lsn()), vote.reply(), now, effects);
    }
    followReplica(effects);
  }

  /** The master's answer to an {@link Effect.AskMaster}. */
  public void onMaster(MasterQuery question, MasterReply reply, long now, Effects effects) {
    if (question == MasterQuery.SEAL) {
      onSealAnswer(reply, effects);
    } else if (primary != null && question == MasterQuery.LEADER) {
      primary.onLeaderConfirmed(now);
    } else if (primary != null) {
      primary.onDescribed(reply, effects);
    } else if (creation.isAsked()) {
      onDescribed(reply, now, effects);
    }
  }

  private void onSealAnswer(MasterReply reply, Effects effects) {
    if (reply instanceof MasterReply.SealDecided decided) {
      // The decision, told early: the master tells it again until it hears that it was done.
      Consumer<ChunkReply> nobody = ignored -> {};
      Effect done = new Effect.Reply(nobody, new ChunkReply.Done());
      replica.seal(decided.at(), nobody, done, effects);
    }
    if (primary != null) {
      primary.onSealAnswer(reply, effects);
    }
    creation.refuse(Refusals.notTail(chunk), effects);
    followReplica(effects);
  }

  private void onDescribed(MasterReply reply, long now, Effects effects) {
    ChunkDescription open = creation.onDescribed(reply, effects);
    if (open != null) {
      onOpenChunk(open, ignored -> {}, now, effects);
    }
  }

  /** A timer ran out. */
  public void onTimer(ChunkTimer timer, Effects effects) {
    if (timer == ChunkTimer.LOOKUP) {
      creation.setOverdue();
    } else if (timer == ChunkTimer.RETIRE) {
      endPrimary();
      holding.forget();
    } else if (primary != null) {
      primary.onTimer(timer, effects);
    }
  }

  /** After a restart: asks that the chunk, which can get no further here, be sealed. */
  public void onRestarted(Effects effects) {
    if (replica.state() == ReplicaState.FENCED && replica.description() != null) {
      standing.meter().sealAsked(SealReason.PRIMARY_RESTARTED);
      effects.add(
          new Effect.AskMaster(
              MasterQuery.SEAL, new SealChunk(chunk, SealReason.PRIMARY_RESTARTED, null, false)));
    }
  }

  /** All events that waited have been heard. */
  public void endOfDrain(long now, Effects effects) {
    creation.endOfDrain(effects);
    if (primary != null) {
      primary.endOfDrain(now, effects);
    }
  }

  /** The disk has the unit with all that was to be stored so far; what comes is for the next. */
  public void storing() {
    replica.storing();
  }

  /** The unit that the disk had is durable. */
  public void persisted() {
    replica.persisted();
  }

  /** Nothing is stored that is not durable yet: there is no room. What goes on needs none. */
  public void storeFull(Effects effects) {
    replica.storeFull(effects);
    followReplica(effects);
  }

  public ChunkId chunk() {
    return chunk;
  }

  /** For readers: only what is durable. */
  public ReplicaView view() {
    return replica.view();
  }

  /** Whether the store alone says everything there is to say. */
  public boolean isForgettable() {
    ReplicaView view = replica.view();
    return primary == null
        && !holding.isRetiring()
        && creation.isIdle()
        && replica.state() == view.state()
        && (view.state() == ReplicaState.ABSENT
            || view.state() == ReplicaState.COPYING
            || view.isSealed()
            || view.description() == null);
  }

  /** Whether this server leads the chunk and admits. */
  public boolean isLeading() {
    return primary != null && primary.isLeading();
  }
}
