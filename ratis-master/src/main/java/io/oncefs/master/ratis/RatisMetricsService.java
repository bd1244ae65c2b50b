package io.oncefs.master.ratis;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.util.TimeDuration;

/**
 * Implements Ratis' metrics service on {@link RatisMetrics}. It is public only so that Ratis can
 * load it.
 */
public final class RatisMetricsService extends MetricRegistries {
  private final Map<MetricRegistryInfo, DropwizardMetrics> byInfo = new ConcurrentHashMap<>();

  @Override
  public RatisMetricRegistry create(MetricRegistryInfo info) {
    return byInfo.compute(
        info,
        (key, existing) ->
            (existing == null ? new DropwizardMetrics(key, RatisMetrics.registry()) : existing)
                .retain());
  }

  @Override
  public boolean remove(MetricRegistryInfo info) {
    return byInfo.computeIfPresent(info, (key, existing) -> existing.release() ? null : existing)
        == null;
  }

  @Override
  public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.ofNullable(byInfo.get(info));
  }

  @Override
  public Set<MetricRegistryInfo> getMetricRegistryInfos() {
    return Set.copyOf(byInfo.keySet());
  }

  @Override
  public Collection<RatisMetricRegistry> getMetricRegistries() {
    return Set.copyOf(byInfo.values());
  }

  @Override
  public void clear() {
    byInfo.values().forEach(DropwizardMetrics::removeAll);
    byInfo.clear();
  }

  // Does nothing, because reporters read the registry directly.

  @Override
  public void addReporterRegistration(
      Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {}

  @Override
  public void enableJmxReporter() {}

  @Override
  public void enableConsoleReporter(TimeDuration rate) {}
}
