package io.oncefs.ops.http.view;

import com.codahale.metrics.MetricRegistry;
import java.util.List;
import java.util.Map;

/** What a chunkserver shows in addition to what every server does. */
public interface ChunkserverView extends NodeView {
  /** Returns all disks, failed ones included. */
  List<DiskRow> disks();

  /**
   * Returns all metrics by their {@code disk} label. It is empty for the process, and for a sole
   * disk.
   */
  Map<String, List<MetricRegistry>> metricsByDisk();
}
