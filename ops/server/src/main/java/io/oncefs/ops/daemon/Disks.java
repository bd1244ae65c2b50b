package io.oncefs.ops.daemon;

import io.oncefs.chunk.ChunkConfig;
import io.oncefs.chunk.ChunkServer;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.ops.bucket.S3BucketClient;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.ops.keys.ConfiguredKeys;
import io.oncefs.ops.keys.KeySettings;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.DirectoryInUse;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disks of one chunkserver. A failure takes only its own disk out of service, unless that is
 * the last one: then it is a failure of the process.
 */
final class Disks {
  private static final Logger LOG = LoggerFactory.getLogger(Disks.class);

  private final List<Disk> all;
  private final S3BucketClient buckets;
  private final ConfiguredKeys keys;
  private final EventLoop tokenRenewal;
  private final FaultHandler faults;
  private final Consumer<String> onRejected;

  private Disks(
      List<ChunkConfig> configs,
      KeySettings keys,
      FaultHandler faults,
      Consumer<String> onRejected) {
    this.all = configs.stream().map(Disk::new).toList();
    this.buckets = new S3BucketClient(configs.get(0).node().tiers());
    this.keys = new ConfiguredKeys(keys, "");
    this.tokenRenewal = new RealHost(faults).newLoop("vault-token");
    this.faults = faults;
    this.onRejected = onRejected;
  }

  /**
   * Starts every disk whose store opens.
   *
   * @param faults is notified of broken invariants, and of the failure of the last disk
   * @param onRejected receives the reason why the masters refuse the last disk
   * @throws IOException if no store opens, or if a port is in use
   */
  static Disks start(
      List<ChunkConfig> configs, KeySettings keys, FaultHandler faults, Consumer<String> onRejected)
      throws IOException {
    Disks disks = new Disks(configs, keys, faults, onRejected);
    disks.keys.renewTokenOn(disks.tokenRenewal);
    try {
      for (Disk each : disks.all) {
        disks.start(each);
      }
      return disks;
    } catch (IOException | RuntimeException failed) {
      disks.close();
      throw failed;
    }
  }

  private void start(Disk disk) throws IOException {
    try {
      disk.start(
          buckets,
          keys,
          (what, cause) -> fault(disk, what, cause),
          reason -> rejected(disk, reason));
    } catch (StoreException unusable) {
      // A disk that another process serves is a mistake in the configuration.
      if (unusable.getCause() instanceof DirectoryInUse
          || !isolate(disk, String.valueOf(unusable.getMessage()))) {
        throw unusable;
      }
    }
  }

  private void fault(Disk disk, String what, Throwable cause) {
    if (disk.hasFailed()) {
      LOG.debug("after the failure of {}: {}", disk.config().directory(), what, cause);
    } else if (!isOfTheStore(cause) || !isolate(disk, what + ": " + cause.getMessage())) {
      faults.fatal(what, cause);
    }
  }

  private static boolean isOfTheStore(@Nullable Throwable cause) {
    return cause != null && (cause instanceof StoreException || isOfTheStore(cause.getCause()));
  }

  private void rejected(Disk disk, String reason) {
    if (!isolate(disk, "the masters refuse it: " + reason)) {
      onRejected.accept(reason);
    }
  }

  /** Takes the disk out of service, unless no other one would be left. */
  private synchronized boolean isolate(Disk disk, String reason) {
    if (all.stream().allMatch(each -> each.equals(disk) || each.hasFailed())) {
      return false;
    }
    disk.fail(reason);
    return true;
  }

  List<Disk> all() {
    return all;
  }

  /** Returns the server of the first disk in service. */
  synchronized ChunkServer first() {
    return all.stream()
        .filter(each -> !each.hasFailed())
        .flatMap(each -> each.server().stream())
        .findFirst()
        .orElseThrow();
  }

  /**
   * Every disk in service must be registered. The other checks need only one disk, so that a full
   * or hanging disk does not take the whole chunkserver out of service.
   */
  List<ReadinessCheck> readiness() {
    if (all.size() == 1) {
      return all.get(0).readiness();
    }
    Map<String, ReadinessCheck> joint = new LinkedHashMap<>();
    for (Disk disk : all) {
      for (ReadinessCheck check : disk.readiness()) {
        String detail = disk.config().node().address() + ": " + check.detail();
        joint.merge(
            check.name(), new ReadinessCheck(check.name(), check.holds(), detail), Disks::join);
      }
    }
    return List.copyOf(joint.values());
  }

  private static ReadinessCheck join(ReadinessCheck one, ReadinessCheck other) {
    boolean holds =
        one.name().equals("registered")
            ? one.holds() && other.holds()
            : one.holds() || other.holds();
    return new ReadinessCheck(one.name(), holds, one.detail() + "; " + other.detail());
  }

  /** Counts the requests that were denied on the ports of all disks. */
  long denials() {
    return all.stream()
        .flatMap(each -> each.server().stream())
        .mapToLong(each -> each.authenticator().audit().denials())
        .sum();
  }

  void kill() {
    all.forEach(each -> each.server().ifPresent(ChunkServer::kill));
    tokenRenewal.close();
  }

  void close() {
    for (Disk each : all) {
      each.server().ifPresent(each.hasFailed() ? ChunkServer::kill : ChunkServer::close);
    }
    buckets.close();
    tokenRenewal.close();
  }
}
