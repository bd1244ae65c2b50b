package io.oncefs.ops.http.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import io.oncefs.common.RefusedBatches;
import io.oncefs.master.ratis.RatisMetrics;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.health.ClusterHealth;
import io.oncefs.ops.http.health.Problem;
import io.oncefs.ops.http.metrics.PrometheusFamilies;
import io.oncefs.ops.http.metrics.RaftMetrics;
import io.oncefs.ops.http.view.ChunkserverView;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.ops.http.view.NodeView;
import io.oncefs.protocol.CallContext;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The server's metrics and those of its JVM, in Prometheus' text format. */
final class MetricsPage implements Page {
  /** The group that may see whose batches were refused. */
  private static final String MONITORING = "monitoring";

  private static final String HIDDEN = "(hidden)";

  private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
  private final NodeView node;

  /** Registered once in a process, at the first scrape. */
  private static final class Jvm {
    static final PrometheusRegistry STANDARD = new PrometheusRegistry();

    static {
      JvmMetrics.builder().register(STANDARD);
    }

    private Jvm() {}
  }

  MetricsPage(NodeView node) {
    this.node = node;
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    return get(query, CallContext.UNAUTHENTICATED);
  }

  @Override
  public HttpResponse get(Map<String, String> query, CallContext caller) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      writer.write(out, collect(caller), EscapingScheme.UNDERSCORE_ESCAPING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new HttpResponse(200, PrometheusTextFormatWriter.CONTENT_TYPE, out.toString(UTF_8));
  }

  private MetricSnapshots collect(CallContext caller) {
    PrometheusFamilies families = new PrometheusFamilies();
    if (node instanceof ChunkserverView chunkserver) {
      chunkserver
          .metricsByDisk()
          .forEach((disk, registries) -> {
            Labels labels = disk.isEmpty() ? Labels.EMPTY : Labels.of("disk", disk);
            registries.forEach(each -> families.add(each.getMetrics(), labels));
          });
    } else {
      families.add(node.metrics().getMetrics(), Labels.EMPTY);
    }
    if (node instanceof MasterView master) {
      families.add(RaftMetrics.of(RatisMetrics.registry(), master.id()), Labels.EMPTY);
      families.add(problems(master), Labels.EMPTY);
      if (master.log().leaderReady()) {
        for (RefusedBatches each : refusedBatches(master, caller)) {
          families.add(
              Map.of("master.ingest-refused-batches", (Gauge<Long>) each::count),
              Labels.of("user", each.user(), "path", each.path(), "reason", each.reason()));
        }
      }
    }
    List<MetricSnapshot> all = families.snapshots();
    Jvm.STANDARD.scrape().forEach(all::add);
    return new MetricSnapshots(all);
  }

  /** Any user may read metrics, but the paths and the reasons can name private files. */
  private static List<RefusedBatches> refusedBatches(MasterView master, CallContext caller) {
    List<RefusedBatches> all = master.refusedBatches();
    if (caller.roles().contains(CallContext.Role.ADMIN) || caller.groups().contains(MONITORING)) {
      return all;
    }
    return RefusedBatches.summarize(
        all.stream().map(each -> new RefusedBatches(HIDDEN, HIDDEN, HIDDEN, each.count())));
  }

  private static Map<String, Metric> problems(MasterView master) {
    Map<String, Long> counts = new HashMap<>();
    if (master.log().leaderReady()) {
      for (Problem each : ClusterHealth.of(master, stores -> List.of()).problems()) {
        String labels = "{code=" + each.code() + ",severity=" + each.severity() + "}";
        counts.merge("problems" + labels, each.count(), Long::sum);
      }
    }
    return Map.of("master", (Gauge<Map<String, Long>>) () -> counts);
  }
}
