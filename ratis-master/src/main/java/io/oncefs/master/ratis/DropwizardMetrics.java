package io.oncefs.master.ratis;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.oncefs.runtime.metrics.BucketedTimer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;

/** Holds the metrics of one Ratis component of one node. Instances are reference-counted. */
final class DropwizardMetrics implements RatisMetricRegistry {
  private final MetricRegistryInfo info;
  private final MetricRegistry registry;
  private final String prefix;
  private int references;

  DropwizardMetrics(MetricRegistryInfo info, MetricRegistry registry) {
    this.info = info;
    this.registry = registry;
    this.prefix =
        MetricRegistry.name(
            info.getApplicationName(), info.getMetricsComponentName(), info.getPrefix());
  }

  synchronized DropwizardMetrics retain() {
    references++;
    return this;
  }

  /**
   * Releases one reference. Returns true if it was the last, in which case the metrics are removed.
   */
  synchronized boolean release() {
    references--;
    if (references == 0) {
      removeAll();
    }
    return references == 0;
  }

  void removeAll() {
    registry.removeMatching((name, metric) -> name.startsWith(prefix + "."));
  }

  private String named(String name) {
    return MetricRegistry.name(prefix, name);
  }

  @Override
  public Timekeeper timer(String name) {
    Timer timer = registry.timer(named(name), BucketedTimer::new);
    return () -> timer.time()::stop;
  }

  @Override
  public LongCounter counter(String name) {
    Counter counter = registry.counter(named(name));
    return new LongCounter() {
      @Override
      public void inc(long n) {
        counter.inc(n);
      }

      @Override
      public void dec(long n) {
        counter.dec(n);
      }

      @Override
      public long getCount() {
        return counter.getCount();
      }
    };
  }

  /** Replaces any gauge with the same name, because that one reads an obsolete object. */
  @Override
  public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {
    Supplier<T> value = gauge.get();
    registry.remove(named(name));
    registry.register(named(name), (Gauge<T>) value::get);
  }

  @Override
  public boolean remove(String name) {
    return registry.remove(named(name));
  }

  @Override
  public MetricRegistryInfo getMetricRegistryInfo() {
    return info;
  }
}
