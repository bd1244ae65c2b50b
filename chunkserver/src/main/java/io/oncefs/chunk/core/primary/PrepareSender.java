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
  private static final long PREPARE_TIMEOUT_NANOS_MIN = 10_000_000_000L;

  /**
   * Limits the bytes in flight beyond the pipeline depth. Replicas keep them in memory until they
   * are on disk.
   */
  private static final long SENT_BYTES_MAX = 16L << 20;

  /** Replica 0 is the primary's own, which is called directly. */
  private static final int FIRST_REMOTE = 1;

  private final ChunkDescription chunk;
  private final Replica localReplica;
  private final Pipeline pipeline;
  private final CoreSettings settings;
  private final List<Integer> resendFirstBatch = new ArrayList<>();

  /** Batch 0, or null once it is committed. */
  private @Nullable FirstBatch first;

  private long announcedLsn;

  PrepareSender(
      ChunkDescription chunk,
      FirstBatch first,
      Replica localReplica,
      Pipeline pipeline,
      CoreSettings settings) {
    this.chunk = chunk;
    this.first = first;
    this.localReplica = localReplica;
    this.pipeline = pipeline;
    this.settings = settings;
  }

  /** Sends every batch that may be sent now. */
  void flush(long now, Effects effects) {
    InflightBatch batch = pipeline.nextToSend();
    while (batch != null && maySend(batch)) {
      send(batch, now, effects);
      batch = pipeline.nextToSend();
    }
  }

  /**
   * A batch costs far more than a record in it, so a small batch waits and grows while others are
   * in flight. A large batch gains nothing from waiting.
   */
  private boolean maySend(InflightBatch batch) {
    if (batch.lsn() == 0) {
      return true;
    }
    if (!pipeline.allHaveFirstBatch()) {
      return false;
    }
    return pipeline.sentCount() == 0
        || (pipeline.sentCount() < settings.pipelineDepth() && pipeline.isWorthSending(batch))
        || (batch.isLarge() && pipeline.sentBytes() + batch.bytes() <= SENT_BYTES_MAX);
  }

  private void send(InflightBatch batch, long now, Effects effects) {
    PrepareContent content = batch.lsn() == 0 ? Objects.requireNonNull(first) : batch.batch();
    Prepare prepare = prepare(batch, content, now);
    for (int i = FIRST_REMOTE; i < chunk.replicas().size(); i++) {
      send(i, prepare, effects);
    }
    localReplica.prepare(prepare, null, effects);
  }

  private Prepare prepare(InflightBatch batch, PrepareContent content, long now) {
    Position before = pipeline.send(batch, content, now);
    long committed = pipeline.committedAt().lsn();
    announcedLsn = committed;
    return new Prepare(chunk.chunk(), before, content, batch.after(), committed, "");
  }

  /**
   * Stores the next batch locally, as a direct write that the writer has sent to the other
   * replicas.
   *
   * @param after the position that the writer computed for the batch
   * @return false if there is no such batch, or it leads to another position
   */
  boolean prepareLocally(Position after, long now, Effects effects) {
    InflightBatch batch = pipeline.nextToSend();
    if (batch == null) {
      return false;
    }
    PrepareContent content = batch.batch();
    if (!content.after(pipeline.sentEnd()).equals(after)) {
      return false;
    }
    localReplica.prepare(prepare(batch, content, now), null, effects);
    return true;
  }

  private void send(int replica, Prepare prepare, Effects effects) {
    sendRequest(
        replica, prepare, new AwaitedReply.VoteOf(replica, prepare.before().lsn()), effects);
  }

  private void sendRequest(
      int replica, ChunkRequest request, AwaitedReply awaited, Effects effects) {
    effects.add(
        new Effect.Send(
            chunk.replicas().get(replica).destination(),
            request,
            Math.max(PREPARE_TIMEOUT_NANOS_MIN, settings.votes().maxNanos()),
            awaited));
  }

  /** Notes that this replica could not accept batch 0 yet. */
  void scheduleResend(int replica) {
    resendFirstBatch.add(replica);
  }

  /** Sends batch 0 again to the replicas that could not accept it. */
  void resendFirstBatch(Effects effects) {
    FirstBatch content = first;
    if (content != null) {
      Prepare prepare =
          new Prepare(chunk.chunk(), Position.ZERO, content, content.after(Position.ZERO), 0, "");
      resendFirstBatch.forEach(each -> send(each, prepare, effects));
    }
    resendFirstBatch.clear();
  }

  /** Releases batch 0 and its writer table, once the batch is committed. */
  void onFirstBatchCommitted() {
    first = null;
  }

  /** Whether more is committed than the replicas have been told. */
  boolean hasUnannouncedCommit() {
    return announcedLsn < pipeline.committedAt().lsn();
  }

  void announce(Effects effects) {
    if (hasUnannouncedCommit()) {
      announcedLsn = pipeline.committedAt().lsn();
      for (int i = FIRST_REMOTE; i < chunk.replicas().size(); i++) {
        sendRequest(
            i,
            new CommitNotice(chunk.chunk(), announcedLsn),
            AwaitedReply.Nothing.INSTANCE,
            effects);
      }
    }
  }
}
