package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import java.util.List;

/**
 * The checkpointed state of a source's enumerator.
 *
 * @param started whether the first listing was made
 * @param known a position in each file that has got a split
 * @param unassigned the splits that no reader has
 */
public record EnumeratorState(
    boolean started, List<InputPosition> known, List<FileSplit> unassigned) {
  static final EnumeratorState INITIAL = new EnumeratorState(false, List.of(), List.of());
}
