package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import org.apache.flink.api.connector.source.SourceSplit;

/**
 * What remains to be read of one file.
 *
 * @param endOffset records that end after it are not read; {@link Long#MAX_VALUE} for no limit
 */
public record FileSplit(InputPosition position, long endOffset) implements SourceSplit {
  @Override
  public String splitId() {
    return position.fileKey();
  }
}
