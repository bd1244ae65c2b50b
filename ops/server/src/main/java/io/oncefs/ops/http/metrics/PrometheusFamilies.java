package io.oncefs.ops.http.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import io.oncefs.runtime.metrics.BucketedHistogram;
import io.oncefs.runtime.metrics.BucketedTimer;
import io.oncefs.runtime.metrics.Buckets;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts Dropwizard metrics to Prometheus families. Counters and meters become counters, and
 * numeric gauges become gauges. A gauge of several numbers is read once for all of them. Timers (in
 * seconds) and histograms become summaries, and also histograms if they have buckets.
 */
public final class PrometheusFamilies {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};
  private static final String TOTAL = "_total";

  private final Map<String, List<GaugeDataPointSnapshot>> gauges = new TreeMap<>();
  private final Map<String, List<CounterDataPointSnapshot>> counters = new TreeMap<>();
  private final Map<String, List<SummaryDataPointSnapshot>> summaries = new TreeMap<>();
  private final Map<String, List<HistogramDataPointSnapshot>> histograms = new TreeMap<>();

  /** Converts one registry. */
  public static MetricSnapshots of(MetricRegistry registry) {
    PrometheusFamilies families = new PrometheusFamilies();
    families.add(registry.getMetrics(), Labels.EMPTY);
    return new MetricSnapshots(families.snapshots());
  }

  /** Reads the metrics, and gives each these labels in addition to those in its name. */
  public void add(Map<String, Metric> metrics, Labels extraLabels) {
    metrics.forEach((name, metric) -> add(name, metric, extraLabels));
  }

  private void add(String dropwizardName, Metric metric, Labels extraLabels) {
    MetricName name = MetricName.of(dropwizardName);
    Labels labels = name.labels().merge(extraLabels);
    String family = name.family();
    switch (metric) {
      case Timer timer -> {
        // The Raft timers have no summary that anyone could depend on.
        if (!dropwizardName.startsWith("raft.")) {
          summary(family + "_seconds", labels, timer, timer.getCount(), NANOS_PER_SECOND);
        }
        if (timer instanceof BucketedTimer bucketed) {
          histogram(family + "_duration_seconds", labels, bucketed.buckets(), NANOS_PER_SECOND);
        }
      }
      case Histogram histogram -> {
        summary(family, labels, histogram, histogram.getCount(), 1);
        if (histogram instanceof BucketedHistogram bucketed) {
          histogram(family.replaceFirst("_[a-z]+$", "_size$0"), labels, bucketed.buckets(), 1);
        }
      }
      case Gauge<?> gauge -> value(dropwizardName, gauge.getValue(), extraLabels);
      case Counting counting -> counter(family, labels, (double) counting.getCount());
      default -> {}
    }
  }

  /** Adds a gauge's value. A value that is null or not a number is skipped. */
  private void value(String dropwizardName, @Nullable Object value, Labels extraLabels) {
    if (value instanceof Map<?, ?> several) {
      several.forEach((each, one) -> value(dropwizardName + "." + each, one, extraLabels));
    } else if (value instanceof Number number) {
      MetricName name = MetricName.of(dropwizardName);
      Labels labels = name.labels().merge(extraLabels);
      RenamedMetric renamed = RenamedMetric.ALL.get(name.family());
      if (renamed == null) {
        gauge(name.family(), labels, number.doubleValue());
      } else if (number.doubleValue() >= 0) {
        // A negative value stands for "unknown".
        double converted = number.doubleValue() / renamed.divisor();
        if (renamed.name().endsWith(TOTAL)) {
          counter(renamed.name().replaceFirst(TOTAL + "$", ""), labels, converted);
        } else {
          gauge(renamed.name(), labels, converted);
        }
      }
    }
  }

  private void gauge(String family, Labels labels, double value) {
    points(gauges, family)
        .add(GaugeDataPointSnapshot.builder().value(value).labels(labels).build());
  }

  private void counter(String family, Labels labels, double value) {
    points(counters, family)
        .add(CounterDataPointSnapshot.builder().value(Math.max(0, value)).labels(labels).build());
  }

  /** The summary has no sum, because Dropwizard keeps none and an estimate could decrease. */
  private void summary(String family, Labels labels, Sampling sampling, long count, double unit) {
    Snapshot snapshot = sampling.getSnapshot();
    List<Quantile> quantiles = new ArrayList<>();
    for (double each : QUANTILES) {
      quantiles.add(new Quantile(each, snapshot.getValue(each) / unit));
    }
    points(summaries, family)
        .add(
            SummaryDataPointSnapshot.builder()
                .count(count)
                .quantiles(Quantiles.of(quantiles))
                .labels(labels)
                .build());
  }

  private void histogram(String family, Labels labels, Buckets buckets, double unit) {
    points(histograms, family)
        .add(
            HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(
                    ClassicHistogramBuckets.of(buckets.bounds(unit), buckets.counts()))
                .sum(buckets.sum() / unit)
                .labels(labels)
                .build());
  }

  private static <P> List<P> points(Map<String, List<P>> families, String family) {
    return families.computeIfAbsent(family, name -> new ArrayList<>());
  }

  private static MetricMetadata metadata(String name, String suffix) {
    MetricDescriptions.Family family = MetricDescriptions.FAMILIES.get(name + suffix);
    return family == null ? new MetricMetadata(name) : new MetricMetadata(name, family.help());
  }

  /** Returns the families of all metrics that were added. */
  public List<MetricSnapshot> snapshots() {
    List<MetricSnapshot> all = new ArrayList<>();
    gauges.forEach((name, points) -> all.add(new GaugeSnapshot(metadata(name, ""), points)));
    counters.forEach((name, points) -> all.add(new CounterSnapshot(metadata(name, TOTAL), points)));
    summaries.forEach((name, points) -> all.add(new SummarySnapshot(metadata(name, ""), points)));
    histograms.forEach(
        (name, points) -> all.add(new HistogramSnapshot(metadata(name, ""), points)));
    return all;
  }
}
