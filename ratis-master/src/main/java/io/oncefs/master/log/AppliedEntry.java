package io.oncefs.master.log;

import io.oncefs.common.Slice;
import io.oncefs.master.tables.AppliedPosition;

/**
 * An entry of the log that has been applied.
 *
 * @param commands its data, which may hold several commands; empty for an entry of the log itself
 */
public record AppliedEntry(AppliedPosition position, Slice commands) {}
