package io.oncefs.flink.source;

import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.RecordFormat;
import java.io.Serializable;
import java.time.Duration;
import java.util.Map;

/**
 * What a source reads, and how.
 *
 * @param client the settings of the client
 */
record SourceSettings(
    String masters,
    Map<String, String> client,
    String path,
    RecordFormat format,
    int maxRecordBytes,
    boolean bounded,
    boolean startAtEnd,
    boolean skipLost,
    Duration discoveryInterval)
    implements Serializable {
  private static final int POLL_BYTES = 1 << 20;

  OnceFs connect() {
    return OnceFs.builder(masters, client).connect();
  }

  ConsumerOptions options() {
    return ConsumerOptions.DEFAULT
        .format(format)
        .maxRecordBytes(maxRecordBytes)
        .maxPollBytes(POLL_BYTES)
        .startAtEnd(startAtEnd)
        .skipLost(skipLost);
  }

  /** Leaves out the client's settings, which may include a token. */
  @Override
  public String toString() {
    return path + " at " + masters;
  }
}
