package io.oncefs.chunk.engine;

import static io.oncefs.common.Checks.argument;

/**
 * The concurrency and the queue limits of one server.
 *
 * @param shards the number of single-writer loops, to one of which each chunk belongs
 * @param readers the number of loops that serve reads
 * @param queueBytes the bytes of requests that a shard holds before it answers OVERLOADED
 * @param queueRequests the number of requests that a shard holds before it answers OVERLOADED
 */
public record EngineSettings(int shards, int readers, long queueBytes, int queueRequests) {
  /** The most reads that wait for appends. */
  public static final int LONG_POLLS_MAX = 8_192;

  public static final EngineSettings DEFAULT = new EngineSettings(2, 2, 64L << 20, 65_536);

  public EngineSettings {
    argument(shards >= 1 && shards <= 64, "1 to 64 shards, not %s", shards);
    argument(readers >= 1 && readers <= 64, "1 to 64 readers, not %s", readers);
    argument(queueBytes >= 1 << 20, "a queue holds at least 1 MiB, not %s bytes", queueBytes);
    argument(queueRequests >= 16, "a queue holds at least 16 requests, not %s", queueRequests);
  }
}
