package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import org.jspecify.annotations.Nullable;

/**
 * Stores that a mirror continues without one of its copies, and the path that the copy waits for.
 *
 * @param directory null if it waits for no path
 */
public record LateRow(@Nullable FileId directory, String name) {
  public static final LateRow IN_PLACE = new LateRow(null, "");
}
