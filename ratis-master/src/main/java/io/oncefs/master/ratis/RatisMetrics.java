package io.oncefs.master.ratis;

import com.codahale.metrics.MetricRegistry;

/**
 * Holds Ratis' metrics in a Dropwizard registry. Ratis has one registry per process, so the names
 * include the node: {@code ratis.COMPONENT.NODE@GROUP.metric}.
 */
public final class RatisMetrics {
  private static final MetricRegistry REGISTRY = new MetricRegistry();

  private RatisMetrics() {}

  public static MetricRegistry registry() {
    return REGISTRY;
  }
}
