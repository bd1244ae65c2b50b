package io.oncefs.chunk.core.replica;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.replica.ReplicaWrites.Held;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.FirstBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this server holds of one chunk.
 *
 * <pre>
 *            ABSENT         OPEN           FENCED      COPYING          SEALED
 * prepare    OPEN (batch 0) OPEN, longer   refused     refused          refused
 * fence      FENCED at 0    FENCED         the same    refused          the same
 * seal at L  SEALED at 0*   SEALED         SEALED      SEALED, at its   the same
 *                                                      end only
 * copy       COPYING        -              COPYING**   COPYING, longer  -
 * drop       ABSENT, or FENCED at 0 where the chunk might still be opened
 * </pre>
 *
 * <p>* only if L is 0; a replica that does not hold the position L is diverged and serves nothing.
 * ** only a fence of a chunk that was never heard of, or was dropped.
 *
 * <p>State moves when a change is given to persist, so that what follows is judged by it; nobody
 * hears of it before it is durable. One unit is built while the disk may have the one before:
 * {@link #storing} says that it has the next, {@link #persisted} that this is durable, {@link
 * #storeFull} that nothing which is not durable will be; what was asked is then answered anew from
 * the state before.
 */
public final class Replica {
  private final ServerContext standing;
  private final ChunkId chunk;
  private final ReplicaWrites units;
  private CommittedPrefix prefix;
  private @Nullable ChunkDescription description;
  private ReplicaState state;
  private Position staged;
  private boolean diverged;
  private long appendedMillis;

  private Replica(
      ServerContext standing,
      ChunkId chunk,
      ReplicaState state,
      @Nullable ChunkDescription description,
      Position stands,
      CommittedPrefix prefix) {
    this.standing = standing;
    this.chunk = chunk;
    this.state = state;
    this.description = description;
    this.staged = stands;
    this.prefix = prefix;
    this.units = new ReplicaWrites(new Held(state, stands, description));
  }

  /** Of a chunk this store knows nothing of. */
  public static Replica absent(ServerContext standing, ChunkId chunk) {
    return new Replica(standing, chunk, ReplicaState.ABSENT, null, Position.ZERO, nothing());
  }

  private static CommittedPrefix nothing() {
    return new CommittedPrefix(Position.ZERO, List.of());
  }

  /** As it was stored. One that was opened under an older generation is fenced. */
  public static Replica stored(ServerContext standing, StoredChunk stored) {
    ReplicaState state =
        switch (stored.replica().phase()) {
          case OPEN ->
              ReplicaChecks.openedByThisStart(standing, stored.replica().description())
                  ? ReplicaState.OPEN
                  : ReplicaState.FENCED;
          case FENCED -> ReplicaState.FENCED;
          case COPYING -> ReplicaState.COPYING;
          case SEALED -> ReplicaState.SEALED;
        };
    return new Replica(
        standing,
        stored.replica().chunk(),
        state,
        stored.replica().description(),
        stored.replica().prepared(),
        new CommittedPrefix(stored.committedAt(), stored.above()));
  }

  /**
   * A prepare, from another server's primary or (without {@code answer}) from this one's, which has
   * checked the batch itself.
   */
  public void prepare(Prepare request, @Nullable Consumer<ChunkReply> answer, Effects effects) {
    Refused refusal = refusal(request, answer == null);
    if (refusal != null) {
      effects.add(vote(request, answer, refusal));
      return;
    }
    commit(request.committed());
    staged = request.after();
    prefix.add(staged);
    state = ReplicaState.OPEN;
    units.next().addPrepare(again -> again.add(vote(request, answer, Refusals.diskFull(chunk))));
    Effect vote = vote(request, answer, new ChunkReply.Vote(staged));
    if (request.content() instanceof FirstBatch first) {
      description = first.chunk();
      effects.persist(new Change.Create(first, staged), vote);
    } else {
      Batch batch = (Batch) request.content();
      if (staged.length() > request.before().length()) {
        appendedMillis = standing.wallMillis();
      }
      effects.persist(
          new Change.Append(chunk, request.before(), batch, staged, prefix.committed()), vote);
    }
  }

  private @Nullable Refused refusal(Prepare request, boolean ours) {
    if (state == ReplicaState.FENCED || state == ReplicaState.SEALED) {
      return Refusals.fenced(chunk);
    }
    if (request.before().lsn() != staged.lsn()) {
      return new Refused(
          Refused.Code.UNEXPECTED_LSN,
          staged.lsn(),
          chunk + " stands at " + staged + ", not at " + request.before());
    }
    if (!request.before().equals(staged)) {
      return Refusals.diverged(chunk + " stands at " + staged + ", not at " + request.before());
    }
    if (state == ReplicaState.ABSENT && request.content() instanceof FirstBatch first) {
      return ReplicaChecks.ofFirst(standing, chunk, first, request);
    }
    if (state != ReplicaState.OPEN || description == null) {
      return Refusals.invalid(chunk + " begins with batch 0");
    }
    return ours ? null : ReplicaChecks.ofBatch(description, request, units.durable().at().lsn());
  }

  private static Effect vote(
      Prepare request, @Nullable Consumer<ChunkReply> answer, ChunkReply reply) {
    return answer == null
        ? new Effect.OwnVote(request.before().lsn(), reply)
        : new Effect.Reply(answer, reply);
  }

  /** Everything below this LSN is committed. */
  public void commit(long committed) {
    if (state == ReplicaState.SEALED || units.isDropping() || committed <= prefix.committed()) {
      return;
    }
    invariant(
        committed <= units.durable().at().lsn(),
        "%s: committed %s without the vote of this replica, which stands at %s",
        chunk,
        committed,
        units.durable().at());
    prefix.raise(committed);
  }

  /** No prepare is accepted from now on; told where the replica stands once that is durable. */
  public void fence(Consumer<ChunkReply> answer, Effects effects) {
    Change fence = stageFence();
    Effect told = new Effect.Reply(answer, fenced());
    units.give(fence, told, again -> fence(answer, again), effects);
  }

  /** The same with nobody to answer: does {@code then} once it is durable. */
  public void fenceThen(Effect then, Effects effects) {
    units.give(stageFence(), then, again -> fenceThen(then, again), effects);
  }

  private @Nullable Change stageFence() {
    boolean absent = state == ReplicaState.ABSENT && chunk.value() >= standing.floor();
    if (state != ReplicaState.OPEN && !absent) {
      return null;
    }
    state = ReplicaState.FENCED;
    return new Change.Fence(chunk, committed());
  }

  private long committed() {
    return units.isDropping() ? 0 : prefix.committed();
  }

  private ChunkReply fenced() {
    boolean sealed = state == ReplicaState.SEALED;
    return new ChunkReply.Fenced(
        standing.store(),
        standing.generation(),
        sealed,
        staged,
        sealed ? staged.lsn() : committed(),
        appendedMillis);
  }

  /**
   * The decision: cuts to it, and does {@code then} once that is durable; or answers that this
   * replica does not hold it.
   */
  public void seal(Position at, Consumer<ChunkReply> answer, Effect then, Effects effects) {
    Change change = null;
    Effect told = then;
    boolean sealedThere = state == ReplicaState.SEALED && staged.equals(at);
    boolean forgotten = state == ReplicaState.ABSENT && chunk.value() < standing.floor();
    Position here = units.isDropping() ? Position.ZERO : prefix.at(at.lsn());
    boolean held = state != ReplicaState.SEALED && at.equals(here);
    if (!sealedThere && !held) {
      told = new Effect.Reply(answer, diverged(at));
      change = stageFence();
    } else if (held && !forgotten) {
      state = ReplicaState.SEALED;
      staged = at;
      change = new Change.Seal(chunk, at);
    }
    units.give(change, told, again -> seal(at, answer, then, again), effects);
  }

  private Refused diverged(Position at) {
    diverged = true;
    return Refusals.diverged(
        chunk
            + " was sealed at "
            + at
            + "; here it is "
            + state
            + " at "
            + staged
            + ", committed "
            + committed()
            + ", and has to be replaced");
  }

  /**
   * Removes all trace of it, by order of the master. Where a prepare of it might still be under way
   * a fence takes its place, so that the chunk is not opened again.
   */
  public void drop(Effect then, Effects effects) {
    boolean mayBeOpened = chunk.value() >= standing.floor();
    boolean nothingHere = state == ReplicaState.ABSENT || (isFenceOnly() && mayBeOpened);
    if (nothingHere) {
      units.give(null, then, again -> drop(then, again), effects);
      return;
    }
    List<Change> changes = new ArrayList<>(List.of(new Change.Drop(chunk)));
    if (mayBeOpened) {
      changes.add(new Change.Fence(chunk, 0));
    }
    state = mayBeOpened ? ReplicaState.FENCED : ReplicaState.ABSENT;
    staged = Position.ZERO;
    description = null;
    units.next().addDrop(again -> drop(then, again));
    effects.persist(changes, then);
  }

  private boolean isFenceOnly() {
    return state == ReplicaState.FENCED && description == null;
  }

  /** More of a copy, from where it stands; every batch is checked as if a primary had sent it. */
  public void copy(ChunkReply.Batches frame, Consumer<ChunkReply> answer, Effects effects) {
    FirstBatch first = frame.first();
    boolean begins = !units.isDropping() && (state == ReplicaState.ABSENT || isFenceOnly());
    boolean goesOn = state == ReplicaState.COPYING;
    if (begins ? first == null : !goesOn || first != null) {
      effects.reply(answer, Refusals.invalid(chunk + " is " + state + " here: no such copy"));
      return;
    }
    if (!frame.before().equals(staged)) {
      effects.reply(answer, Refusals.diverged(chunk + " stands at " + staged + ": " + frame));
      return;
    }
    if (first == null && frame.batches().isEmpty()) {
      effects.reply(answer, Refusals.invalid("nothing follows " + staged + ", the source says"));
      return;
    }
    CopiedFrame copied = new CopiedFrame(chunk, description, staged);
    Refused refusal = copied.add(frame);
    if (refusal != null) {
      effects.reply(answer, refusal);
      return;
    }
    state = ReplicaState.COPYING;
    description = copied.description();
    copied.added().forEach(prefix::add);
    staged = copied.at();
    units.next().add(again -> again.reply(answer, Refusals.diskFull(chunk)));
    effects.persist(copied.changes(), new Effect.Reply(answer, new ChunkReply.Vote(staged)));
  }

  /** The disk has the unit that was built; what comes from now on is for the next one. */
  public void storing() {
    units.storing(new Held(state, staged, description));
  }

  /** The unit that the disk had is durable. */
  public void persisted() {
    boolean wasSealed = units.durable().state() == ReplicaState.SEALED;
    if (units.persisted()) {
      diverged = false;
      prefix = nothing();
    }
    Held durable = units.durable();
    Position at = durable.at();
    if (durable.state() == ReplicaState.SEALED && !wasSealed) {
      prefix.cutAbove(at.lsn());
      prefix.raise(at.lsn());
    } else if (durable.state() == ReplicaState.COPYING) {
      prefix.raise(at.lsn());
    }
    invariant(
        prefix.committed() <= at.lsn(), "%s: committed %s of %s", chunk, prefix.committed(), at);
  }

  /**
   * What is not durable was not stored. Prepares are refused and the replica is fenced, which needs
   * no room: it has promised nothing and will not go on. Everything else is asked again.
   */
  public void storeFull(Effects effects) {
    List<ReplicaWrite> notStored = units.takeBack();
    Held durable = units.durable();
    staged = durable.at();
    state = durable.state();
    description = durable.description();
    prefix.cutAbove(staged.lsn());
    notStored.forEach(each -> each.askAgain(effects));
    if (notStored.stream().anyMatch(ReplicaWrite::prepares) && state == ReplicaState.OPEN) {
      state = ReplicaState.FENCED;
      // Whoever asks for a fence waits for this one.
      units.next().add(again -> {});
      effects.persist(new Change.Fence(chunk, prefix.committed()));
    }
  }

  public ReplicaState state() {
    return state;
  }

  public @Nullable ChunkDescription description() {
    return description;
  }

  /** Where it stands once the unit being built is durable. */
  public Position staged() {
    return staged;
  }

  /** Returns when this process last prepared bytes of the chunk, or 0 if it has not. */
  public long appendedMillis() {
    return appendedMillis;
  }

  /** What readers may know; nothing that is not durable. */
  public ReplicaView view() {
    Held durable = units.durable();
    return new ReplicaView(
        chunk,
        durable.state(),
        durable.description(),
        durable.at(),
        prefix.committed(),
        prefix.length(),
        diverged);
  }
}
