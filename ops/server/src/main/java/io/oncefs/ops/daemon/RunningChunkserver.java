package io.oncefs.ops.daemon;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.chunk.ChunkConfig;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminPages;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.ChunkserverView;
import io.oncefs.ops.http.DiskRow;
import io.oncefs.ops.http.ReadinessCheck;
import io.oncefs.ops.http.SecurityStatus;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.Authenticator;
import java.io.IOException;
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

  private RunningChunkserver(Disks disks, String configuration, AdminGuard guard, Clock clock)
      throws IOException {
    this.disks = disks;
    this.config = disks.all().get(0).config();
    this.configuration = configuration;
    this.clock = clock;
    this.started = clock.nanos();
    this.http =
        AdminServer.start(
            config.bindHost(),
            Quorum.port(httpAddress()),
            AdminPages.of(this),
            AdminPages.actions(this),
            guard,
            authenticator());
    SecurityStatus.publish(this, clock);
  }

  /** Starts a chunkserver with one disk, which takes changes only from its own host. */
  public static RunningChunkserver start(
      ChunkConfig config, String configuration, FaultHandler faults, Consumer<String> onRejected)
      throws IOException {
    return start(
        List.of(config), configuration, new AdminGuard("", caller -> false), faults, onRejected);
  }

  /**
   * Starts a chunkserver.
   *
   * @param configs one for each disk, all with the same admin HTTP address
   * @param configuration as it is shown on {@code /config}
   * @param guard whose changes it takes
   * @param onRejected hears, at most once, why the masters will never take this server
   */
  public static RunningChunkserver start(
      List<ChunkConfig> configs,
      String configuration,
      AdminGuard guard,
      FaultHandler faults,
      Consumer<String> onRejected)
      throws IOException {
    Disks disks = Disks.start(configs, faults, onRejected);
    try {
      return new RunningChunkserver(disks, configuration, guard, new RealHost(faults).clock());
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
    return disks.first().metrics();
  }

  @Override
  public Map<String, List<MetricRegistry>> metricsByDisk() {
    Map<String, List<MetricRegistry>> metrics = new LinkedHashMap<>();
    for (Disk each : disks.all()) {
      metrics.put(disks.all().size() == 1 ? "" : each.row().directory(), each.metrics());
    }
    return metrics;
  }

  @Override
  public List<DiskRow> disks() {
    return disks.all().stream().map(Disk::row).toList();
  }

  @Override
  public Authenticator authenticator() {
    return disks.first().authenticator();
  }

  @Override
  public String configuration() {
    return configuration;
  }

  /** Ends it at once: no goodbye to the masters, no answer any more. */
  public void kill() {
    disks.kill();
    http.close();
  }

  @Override
  public void close() {
    http.close();
    disks.close();
  }
}
