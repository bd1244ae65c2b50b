package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.CommitNotice;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.PrepareContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends a primary's prepares and commit notices to the replicas. */
final class PrepareSender {
  private static final long PREPARE_TIMEOUT_NANOS = 10_000_000_000L;

  /** Of batches under way, beyond the first few; replicas hold as much until it is on disk. */
  private static final long SENT_BYTES_MAX = 16L << 20;

  /** The primary's own replica stands first; it is asked without a message. */
  private static final int OTHERS = 1;

  private final ChunkDescription chunk;
  private final Replica own;
  private final Pipeline pipeline;
  private final CoreSettings settings;
  private final List<Integer> offerAgain = new ArrayList<>();

  /** Null once it is committed. */
  private @Nullable FirstBatch first;

  private long announced;

  PrepareSender(
      ChunkDescription chunk,
      FirstBatch first,
      Replica own,
      Pipeline pipeline,
      CoreSettings settings) {
    this.chunk = chunk;
    this.first = first;
    this.own = own;
    this.pipeline = pipeline;
    this.settings = settings;
  }

  /** Sends what may go now. */
  void flush(long now, Effects effects) {
    InflightBatch round = pipeline.nextToSend();
    while (round != null && maySend(round)) {
      send(round, now, effects);
      round = pipeline.nextToSend();
    }
  }

  /**
   * A small batch waits to grow while others are under way, unless it is as much as they are: a
   * batch costs far more than a record in it. A large one gains nothing by it.
   */
  private boolean maySend(InflightBatch round) {
    if (round.lsn() == 0) {
      return true;
    }
    if (!pipeline.hasBegun()) {
      return false;
    }
    return pipeline.sentCount() == 0
        || (pipeline.sentCount() < settings.pipelineDepth() && pipeline.isWorthJoining(round))
        || (round.isLarge() && pipeline.sentBytes() + round.bytes() <= SENT_BYTES_MAX);
  }

  private void send(InflightBatch round, long now, Effects effects) {
    PrepareContent content = round.lsn() == 0 ? Objects.requireNonNull(first) : round.batch();
    Prepare prepare = prepare(round, content, now);
    for (int i = OTHERS; i < chunk.replicas().size(); i++) {
      send(i, prepare, effects);
    }
    own.prepare(prepare, null, effects);
  }

  private Prepare prepare(InflightBatch round, PrepareContent content, long now) {
    Position before = pipeline.send(round, content, now);
    long committed = pipeline.committedAt().lsn();
    announced = committed;
    return new Prepare(chunk.chunk(), before, content, round.after(), committed);
  }

  /**
   * The next batch is what its writer has sent to the other replicas: stores it here.
   *
   * @param after where the chunk stands there with it
   * @return false if it is another one
   */
  boolean sendHere(Position after, long now, Effects effects) {
    InflightBatch round = pipeline.nextToSend();
    if (round == null) {
      return false;
    }
    PrepareContent content = round.batch();
    if (!content.after(pipeline.sentEnd()).equals(after)) {
      return false;
    }
    own.prepare(prepare(round, content, now), null, effects);
    return true;
  }

  private void send(int replica, Prepare prepare, Effects effects) {
    tell(replica, prepare, new AwaitedReply.VoteOf(replica, prepare.before().lsn()), effects);
  }

  private void tell(int replica, ChunkRequest request, AwaitedReply awaited, Effects effects) {
    effects.add(
        new Effect.Send(
            chunk.replicas().get(replica).destination(), request, PREPARE_TIMEOUT_NANOS, awaited));
  }

  /** This replica could not take batch 0 yet. */
  void mayOfferAgain(int replica) {
    offerAgain.add(replica);
  }

  /** Sends batch 0 again to those that could not take it. */
  void offerAgain(Effects effects) {
    FirstBatch content = first;
    if (content != null) {
      Prepare prepare =
          new Prepare(chunk.chunk(), Position.ZERO, content, content.after(Position.ZERO), 0);
      offerAgain.forEach(each -> send(each, prepare, effects));
    }
    offerAgain.clear();
  }

  /** Batch 0 is committed: the writer table it holds is not needed any more. */
  void started() {
    first = null;
  }

  /** Whether more is committed than the replicas have been told. */
  boolean mayAnnounce() {
    return announced < pipeline.committedAt().lsn();
  }

  void announce(Effects effects) {
    if (mayAnnounce()) {
      announced = pipeline.committedAt().lsn();
      for (int i = OTHERS; i < chunk.replicas().size(); i++) {
        tell(i, new CommitNotice(chunk.chunk(), announced), AwaitedReply.Nothing.INSTANCE, effects);
      }
    }
  }
}
