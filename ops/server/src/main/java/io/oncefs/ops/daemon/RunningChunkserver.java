package io.oncefs.ops.daemon;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.oncefs.chunk.ChunkConfig;
import io.oncefs.common.UserLoad;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.health.SecurityStatus;
import io.oncefs.ops.http.pages.AdminPages;
import io.oncefs.ops.http.view.ChunkserverView;
import io.oncefs.ops.http.view.DiskRow;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.ops.keys.KeySettings;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.Authenticator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A chunkserver with its disks and its admin HTTP. */
public final class RunningChunkserver implements ChunkserverView, AutoCloseable {
  private final Disks disks;
  private final ChunkConfig config;
  private final String configuration;
  private final Clock clock;
  private final long started;
  private final AdminServer http;

  /**
   * The authenticator of the admin HTTP server. It comes from a disk, and outlives a failure of
   * that disk.
   */
  private final Authenticator authenticator;

  private final EventLoop reloads;

  /** The metrics that belong to no disk. */
  private final MetricRegistry metrics = new MetricRegistry();

  private RunningChunkserver(Disks disks, String configuration, AdminGuard guard, RealHost host)
      throws IOException {
    this.disks = disks;
    this.config = disks.all().get(0).config();
    this.configuration = configuration;
    this.clock = host.clock();
    this.authenticator = disks.first().authenticator();
    this.started = clock.nanos();
    this.http =
        AdminServer.start(
            config.bindHost(),
            Quorum.port(httpAddress()),
            AdminPages.of(this),
            AdminPages.actions(this),
            guard.answeringTo(List.of(address(), httpAddress())),
            authenticator);
    metrics.counter(
        "security.denials",
        () ->
            new Counter() {
              @Override
              public long getCount() {
                return disks.denials();
              }
            });
    SecurityStatus.publish(this, clock);
    this.reloads = host.newLoop("admin-certificates");
    reloadCertificates();
  }

  private void reloadCertificates() {
    if (authenticator.credentials().isEnabled()) {
      authenticator.credentials().reload();
      reloads.after(TimeUnit.SECONDS.toNanos(1), this::reloadCertificates);
    }
  }

  /** Starts a chunkserver with one disk, which accepts admin changes only from its own host. */
  public static RunningChunkserver start(
      ChunkConfig config, String configuration, FaultHandler faults, Consumer<String> onRejected)
      throws IOException {
    return start(
        List.of(config),
        KeySettings.NONE,
        configuration,
        new AdminGuard("", caller -> false),
        faults,
        onRejected);
  }

  /**
   * Starts a chunkserver.
   *
   * @param configs one for each disk, all with the same admin HTTP address
   * @param configuration as it is shown on {@code /config}
   * @param guard authorizes admin changes
   * @param onRejected called at most once, with the reason, if the masters permanently reject this
   *     server
   */
  public static RunningChunkserver start(
      List<ChunkConfig> configs,
      KeySettings keys,
      String configuration,
      AdminGuard guard,
      FaultHandler faults,
      Consumer<String> onRejected)
      throws IOException {
    Disks disks = Disks.start(configs, keys, faults, onRejected);
    try {
      return new RunningChunkserver(disks, configuration, guard, new RealHost(faults));
    } catch (IOException | RuntimeException failed) {
      disks.close();
      throw failed;
    }
  }

  @Override
  public String kind() {
    return "chunkserver";
  }

  @Override
  public String id() {
    return disks.first().status().store().toString();
  }

  @Override
  public String clusterId() {
    return disks.first().status().cluster().toString();
  }

  @Override
  public String address() {
    return config.node().address();
  }

  @Override
  public String httpAddress() {
    return config.node().httpAddress();
  }

  @Override
  public long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - started);
  }

  @Override
  public List<ReadinessCheck> readiness() {
    return disks.readiness();
  }

  @Override
  public MetricRegistry metrics() {
    return metrics;
  }

  @Override
  public Map<String, List<MetricRegistry>> metricsByDisk() {
    Map<String, List<MetricRegistry>> all = new LinkedHashMap<>();
    all.put("", new ArrayList<>(List.of(metrics)));
    for (Disk each : disks.all()) {
      String label = disks.all().size() == 1 ? "" : each.row().directory();
      all.computeIfAbsent(label, key -> new ArrayList<>()).addAll(each.metrics());
    }
    return all;
  }

  @Override
  public List<DiskRow> disks() {
    return disks.all().stream().map(Disk::row).toList();
  }

  @Override
  public Authenticator authenticator() {
    return authenticator;
  }

  @Override
  public String configuration() {
    return configuration;
  }

  /** Stops the server abruptly, without notifying the masters. */
  public void kill() {
    disks.kill();
    http.close();
    reloads.close();
  }

  @Override
  public void close() {
    http.close();
    reloads.close();
    disks.close();
  }

  @Override
  public List<UserLoad> loads() {
    return UserLoad.sum(
        disks.all().stream()
            .flatMap(each -> each.server().stream())
            .flatMap(each -> each.loads().stream()));
  }
}
