package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRecord;
import org.jspecify.annotations.Nullable;

/**
 * A step of a split's position.
 *
 * @param record null if the position has changed without one, for example because the file is gone
 */
record Fetched(@Nullable InputRecord record, InputPosition next) {}
