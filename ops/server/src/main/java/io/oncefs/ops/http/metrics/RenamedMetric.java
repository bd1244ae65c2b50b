package io.oncefs.ops.http.metrics;

import java.util.Map;

/**
 * The exported name of a gauge whose name in its registry breaks Prometheus' conventions for types
 * or units.
 *
 * @param name a counter if it ends in {@code _total}, otherwise a gauge
 * @param divisor converts the value to the base unit
 */
record RenamedMetric(String name, double divisor) {
  /** By the name in the registry. */
  static final Map<String, RenamedMetric> ALL =
      Map.ofEntries(
          rename("master_heartbeat_age_max_ms", "master_heartbeat_age_max_seconds", 1e3),
          rename("master_seal_age_max_ms", "master_seal_age_max_seconds", 1e3),
          rename("master_chunks_ever", "master_chunks_opened_total", 1),
          rename("master_files_ever", "master_file_creations_total", 1),
          rename("chunkserver_heartbeat_age_ms", "chunkserver_heartbeat_age_seconds", 1e3),
          rename("chunkserver_storing_ms", "chunkserver_storing_seconds", 1e3),
          rename("store_background_errors_count", "store_background_errors_total", 1),
          rename("store_cache_hit_count", "store_cache_hits_total", 1),
          rename("store_cache_miss_count", "store_cache_misses_total", 1),
          rename("store_commit_count", "store_commits_total", 1),
          rename("store_commit_max_micros", "store_commit_max_seconds", 1e6),
          rename("store_commit_p50_micros", "store_commit_p50_seconds", 1e6),
          rename("store_commit_p99_micros", "store_commit_p99_seconds", 1e6),
          rename("store_compaction_read_bytes", "store_compaction_input_bytes_total", 1),
          rename("store_compaction_write_bytes", "store_compaction_output_bytes_total", 1),
          rename("store_flush_write_bytes", "store_flushed_bytes_total", 1),
          rename("store_stall_micros", "store_stall_seconds_total", 1e6),
          rename("store_units_bytes", "store_group_commit_bytes_total", 1),
          rename("store_units_count", "store_group_commits_total", 1));

  private static Map.Entry<String, RenamedMetric> rename(String from, String to, double divisor) {
    return Map.entry("oncefs_" + from, new RenamedMetric("oncefs_" + to, divisor));
  }
}
