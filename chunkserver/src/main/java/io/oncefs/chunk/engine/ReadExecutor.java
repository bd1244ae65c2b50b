package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.ChunkRequest.Inspect;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.ChunkRequest.Verify;
import io.oncefs.protocol.ReadAnswer;
import io.oncefs.protocol.WriterTable;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.InlineReadPolicy;
import io.oncefs.runtime.LoopGroup;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads of bytes, idempotency records and the writer tables of sealed chunks. It has its own
 * event loops, so that reads do not delay appends; small reads may run inline ({@link
 * InlineReadPolicy}). It serves only what the shards have published.
 */
final class ReadExecutor {
  private static final int VERIFIED_AT_ONCE = 1 << 20;

  /** Reads held back at one time; beyond it a read is answered at once, if with nothing. */
  private static final int HELD_MAX = 4_096;

  private final ChunkStore store;
  private final ReplicaViews views;
  private final EffectSink outside;
  private final EngineMeter meter;
  private final LoopGroup loops;
  private final EventLoop timers;
  private final WriterTableLoader tables;
  private final InlineReadPolicy pace;
  private final AtomicInteger held = new AtomicInteger();

  ReadExecutor(
      Host host,
      ChunkStore store,
      ReplicaViews views,
      EffectSink outside,
      EngineMeter meter,
      int count) {
    this.store = store;
    this.views = views;
    this.outside = outside;
    this.meter = meter;
    this.timers = host.newLoop("tables");
    this.tables = new WriterTableLoader(timers);
    this.pace = new InlineReadPolicy(host.clock());
    this.loops = new LoopGroup(host, "reader", count);
  }

  /** Committed bytes; if there are none at the offset yet, holds the answer back for a while. */
  void read(Read request, Consumer<ChunkReply> answer) {
    if (!isPossible(request)) {
      answer.accept(invalid("no such read: " + request));
      return;
    }
    EventLoop loop = loops.next();
    ReadOperation reading = new ReadOperation(this, loop, request, answer);
    if (!pace.runs(request.max(), reading::answerAtOnce)) {
      loop.execute(reading);
    }
  }

  /** The same, but bytes that lie in a file are not copied out of it. */
  void lend(Read request, ReadAnswer answer) {
    if (!isPossible(request)) {
      answer.accept(invalid("no such read: " + request));
      return;
    }
    EventLoop loop = loops.next();
    loop.execute(
        () -> {
          if (!ZeroCopyReads.answered(this, request, answer)) {
            new ReadOperation(this, loop, request, answer).run();
          }
        });
  }

  private static boolean isPossible(Read request) {
    return request.offset() >= 0
        && request.max() >= 1
        && request.max() <= Limits.READ_BYTES_MAX
        && request.provenLength() >= 0
        && request.waitMillis() >= 0;
  }

  /** Recorded results of one writer among what is committed here. */
  void find(FindRecords request, Consumer<ChunkReply> answer) {
    if (request.max() < 1 || request.max() > Limits.PAGE_MAX) {
      answer.accept(invalid("a page has 1 to " + Limits.PAGE_MAX + " results"));
      return;
    }
    EventLoop loop = loops.next();
    loop.execute(new RecordLookup(this, loop, request, answer));
  }

  /** What is here of a chunk. */
  void inspect(Inspect request, Consumer<ChunkReply> answer) {
    onLoop(
        request.chunk(),
        answer,
        () -> {
          ReplicaView view = viewOf(request.chunk());
          return view == null
              ? new ChunkReply.Inspected(ReplicaState.ABSENT, Position.ZERO, 0, null)
              : new ChunkReply.Inspected(
                  view.state(), view.prepared(), view.committed(), view.description());
        });
  }

  /** Whether all of a sealed replica is what was decided; other reads go in between. */
  void verify(Verify request, Consumer<ChunkReply> answer) {
    EventLoop loop = loops.next();
    DigestVerifier verification = new DigestVerifier(store, request.chunk(), request.sealedAt());
    loop.execute(() -> verifyOn(loop, verification, answer));
  }

  private void verifyOn(EventLoop loop, DigestVerifier verification, Consumer<ChunkReply> answer) {
    DigestVerifier.Outcome[] outcome = {DigestVerifier.Outcome.GOING_ON};
    ChunkReply damage =
        orRefused(
            verification.chunk(),
            () -> {
              outcome[0] = verification.step(VERIFIED_AT_ONCE);
              return new ChunkReply.Done();
            });
    if (damage instanceof Refused) {
      answer.accept(damage);
      return;
    }
    switch (outcome[0]) {
      case GOING_ON -> loop.execute(() -> verifyOn(loop, verification, answer));
      case WHOLE -> {
        outside.whole(verification.chunk());
        answer.accept(new ChunkReply.Done());
      }
      case ABSENT -> answer.accept(notHere(verification.chunk()));
      case DIFFERENT ->
          answer.accept(
              new Refused(
                  Code.DIVERGED,
                  0,
                  verification.chunk() + " does not match its seal on this server"));
    }
  }

  /** Which replicas are here, a page of them. */
  void list(ListReplicas request, Consumer<ChunkReply> answer) {
    onLoop(request.chunk(), answer, () -> ReplicaPage.of(store, request, outside));
  }

  /** Some batches of a sealed chunk, for a copy of it. */
  void batches(FetchBatches request, Consumer<ChunkReply> answer) {
    onLoop(
        request.chunk(),
        answer,
        () -> {
          ReplicaView view = viewOf(request.chunk());
          ChunkReply frame =
              view == null
                      || view.diverged()
                      || !view.isSealed()
                      || !view.prepared().equals(request.sealedAt())
                  ? null
                  : CopyFrameReader.next(store, request);
          return frame == null ? notHere(request.chunk()) : frame;
        });
  }

  /** The writer table as of where a chunk is sealed, durably. */
  void writers(ChunkId chunk, Position sealedAt, long heldNanos, Consumer<ChunkReply> answer) {
    Lookup fold =
        () -> {
          WriterTable table = ChunkLoader.writersAsOf(store, chunk, sealedAt, heldNanos);
          return table == null
              ? invalid(chunk + " sealed at " + sealedAt + " has no writer table")
              : new ChunkReply.Writers(table);
        };
    tables.give(
        new WriterTableLoader.Wanted(chunk, sealedAt),
        loops.next(),
        () -> orRefused(chunk, fold),
        answer);
  }

  /** What a shard has published; of a chunk that none has in hand, what the store says. */
  @Nullable ReplicaView viewOf(ChunkId chunk) throws ReadFailed, StoreDamaged {
    ReplicaView view = views.find(chunk);
    if (view == null) {
      view = ChunkLoader.view(store, chunk);
      if (view != null && view.isSealed()) {
        keepSealed(view);
      }
    }
    return view;
  }

  private void keepSealed(ReplicaView view) throws ReadFailed, StoreDamaged {
    views.keepSealed(view);
    // Who drops it forgets the view afterwards; if that was before, it is to be forgotten here.
    StoredReplica replica = store.replica(view.chunk());
    if (replica == null || replica.phase() != StoredReplica.Phase.SEALED) {
      views.forgetSealed(view.chunk());
    }
  }

  private void onLoop(ChunkId chunk, Consumer<ChunkReply> answer, Lookup lookup) {
    loops.execute(() -> answer.accept(orRefused(chunk, lookup)));
  }

  /** Runs a lookup; that it cannot be done is an answer, and damage is told to the masters, too. */
  ChunkReply orRefused(ChunkId chunk, Lookup lookup) {
    try {
      return lookup.run();
    } catch (StoreDamaged damaged) {
      outside.damaged(chunk);
      return new Refused(Code.CORRUPT, damaged.offset(), String.valueOf(damaged.getMessage()));
    } catch (ReadFailed failed) {
      return new Refused(Code.UNAVAILABLE, 0, String.valueOf(failed.getMessage()));
    }
  }

  /** Whether one more read may be held back; if so, {@link #release} must follow. */
  boolean hold() {
    if (held.incrementAndGet() > HELD_MAX) {
      held.decrementAndGet();
      return false;
    }
    return true;
  }

  void release() {
    held.decrementAndGet();
  }

  ChunkStore store() {
    return store;
  }

  ReplicaViews views() {
    return views;
  }

  EngineMeter meter() {
    return meter;
  }

  static Refused notHere(ChunkId chunk) {
    return new Refused(
        Code.NOT_HERE, 0, "this server has no usable replica of " + chunk + "; ask another one");
  }

  private static Refused invalid(String message) {
    return new Refused(Code.INVALID, 0, message);
  }

  /** Ends the loops after what they are doing now; runs {@code closed} for each. */
  void close(Runnable closed) {
    timers.close();
    for (EventLoop each : loops.all()) {
      each.execute(
          () -> {
            each.close();
            closed.run();
          });
    }
  }

  int loops() {
    return loops.all().size();
  }

  /** Something that reads the store. */
  interface Lookup {
    ChunkReply run() throws ReadFailed, StoreDamaged;
  }
}
