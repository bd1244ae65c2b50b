package io.oncefs.master.leader.tier;

import io.oncefs.common.Backoff;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.TierTask;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which kinds of task fail in one tier, and spaces out their retries. The kinds are
 * separate because a full bucket can still be read, and a key may lack one permission.
 */
final class TierHealth {
  private static final Logger LOG = LoggerFactory.getLogger(TierHealth.class);
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  private final String tier;
  private final Runnable onError;
  private final Map<Class<? extends TierTask>, Failing> failing = new LinkedHashMap<>();

  private String damage = "";
  private String expiry = "";
  private List<String> warnings = List.of();

  private record Failing(String error, long pauseNanos, long retryNanos) {}

  TierHealth(String tier, Runnable onError) {
    this.tier = tier;
    this.onError = onError;
  }

  void record(TierTask task, ServerRow server, ChunkReply reply, long nowNanos) {
    if (reply instanceof Refused refused
        && (isOfBucket(refused)
            || (task instanceof ChunkRequest.RecallImage && refused.code() == Code.CORRUPT))) {
      fail(task.getClass(), server, refused, nowNanos);
    } else if (!(reply instanceof Refused) && !(task instanceof ChunkRequest.UploadImage)) {
      forget(task.getClass());
    }
  }

  /** Records the check of an upload. Only an upload that can be read back has succeeded. */
  void recordUpload(ServerRow verifier, ChunkReply reply, long nowNanos) {
    if (!(reply instanceof Refused refused)) {
      forget(ChunkRequest.UploadImage.class);
    } else if (refused.code() == Code.CORRUPT || isOfBucket(refused)) {
      fail(ChunkRequest.UploadImage.class, verifier, refused, nowNanos);
    }
  }

  private static boolean isOfBucket(Refused refused) {
    return refused.code() == Code.UNAVAILABLE
        && (refused.detail() == TierTask.BUCKET_FAILED
            || refused.detail() == TierTask.OBJECT_REFUSED
            || refused.detail() == TierTask.KEY_FAILED);
  }

  private void fail(
      Class<? extends TierTask> kind, ServerRow server, Refused cause, long nowNanos) {
    Failing before = failing.get(kind);
    long pause =
        Backoff.after(before == null ? 0 : before.pauseNanos(), PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    String error = cause.message() + " (on chunkserver " + server.address() + ")";
    failing.put(kind, new Failing(error, pause, nowNanos + pause));
    onError.run();
    if (before == null) {
      LOG.warn("tier {} fails: {}", tier, error);
    }
  }

  /**
   * Forgets the failures of a kind of task, because one has succeeded or none is needed any more.
   */
  void forget(Class<? extends TierTask> kind) {
    if (failing.remove(kind) != null && failing.isEmpty()) {
      LOG.info("tier {} works again", tier);
    }
  }

  boolean isFailing(Class<? extends TierTask> kind) {
    return failing.containsKey(kind);
  }

  /**
   * Whether a task of this kind may start now. While the kind fails, one may start after each
   * pause.
   */
  boolean tryStart(Class<? extends TierTask> kind, long nowNanos) {
    Failing last = failing.get(kind);
    if (last != null && nowNanos - last.retryNanos() >= 0) {
      failing.put(kind, new Failing(last.error(), last.pauseNanos(), nowNanos + last.pauseNanos()));
      return true;
    }
    return last == null;
  }

  /** Returns the cause of a current failure, or an empty string. */
  String error() {
    return failing.values().stream().map(Failing::error).findFirst().orElse("");
  }

  /** Remembers what is wrong with a damaged image, as an example. */
  void recordDamage(String problem) {
    damage = problem;
  }

  String damage() {
    return damage;
  }

  /**
   * Remembers the settings of the bucket. An inspection that has failed changes nothing, and a
   * known rule counts until an inspection shows that it is gone.
   */
  void recordInspection(ChunkReply reply) {
    if (reply instanceof ChunkReply.Texts found) {
      warnings = found.texts();
      if (!warnings.contains(TierTask.RULES_UNREADABLE)) {
        expiry = "";
      }
    } else if (isExpiring(reply) && reply instanceof Refused refused) {
      if (expiry.isEmpty()) {
        LOG.error("moving the chunks of tier {} back: {}", tier, refused.message());
      }
      expiry =
          refused.message()
              + "; its chunks move back to the chunkservers until that rule is removed";
    }
  }

  /** Whether an inspection has found a rule that takes the tier's objects away. */
  static boolean isExpiring(ChunkReply reply) {
    return reply instanceof Refused refused
        && refused.code() == Code.UNAVAILABLE
        && refused.detail() == TierTask.BUCKET_EXPIRES;
  }

  /** Says which rule of the bucket takes the tier's objects away, or returns an empty string. */
  String expiry() {
    return expiry;
  }

  List<String> warnings() {
    return warnings;
  }
}
