package io.oncefs.master.model.row;

import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import io.oncefs.master.model.FilePath;
import java.nio.charset.StandardCharsets;

/**
 * Holds an upper bound on the longest path below a directory. The bound is raised when an entry is
 * added further down, and is not lowered when one is removed, so that no change has to walk the
 * subtree. {@code PathLimits} measures the subtree before it refuses a change because of this
 * bound.
 *
 * @param components the number of components in the deepest path; 0 for a file or an empty
 *     directory
 * @param bytes the length in bytes of the longest path, counting a slash before each component
 */
public record MaxSubtreePath(int components, int bytes) {
  /** The bound of a file or an empty directory. */
  public static final MaxSubtreePath NONE = new MaxSubtreePath(0, 0);

  /** The bound of a directory that an older version wrote without one. */
  public static final MaxSubtreePath UNKNOWN =
      new MaxSubtreePath(Integer.MAX_VALUE, Integer.MAX_VALUE);

  public MaxSubtreePath {
    Checks.argument(
        components >= 0 && bytes >= 0,
        "invalid subtree path bound: %s components, %s bytes",
        components,
        bytes);
  }

  /** Returns the bound of a directory that has a child with this name and bound. */
  public static MaxSubtreePath ofChild(String name, MaxSubtreePath below) {
    return below.equals(UNKNOWN)
        ? UNKNOWN
        : new MaxSubtreePath(
            below.components + 1, below.bytes + 1 + name.getBytes(StandardCharsets.UTF_8).length);
  }

  /** Returns the smallest bound that covers both. */
  public MaxSubtreePath union(MaxSubtreePath other) {
    return new MaxSubtreePath(Math.max(components, other.components), Math.max(bytes, other.bytes));
  }

  public boolean covers(MaxSubtreePath other) {
    return components >= other.components && bytes >= other.bytes;
  }

  /** Whether all paths stay within the limits if the subtree is placed at this path. */
  public boolean fitsBelow(FilePath directory) {
    long deepest = (long) directory.names().size() + components;
    long longest = (long) directory.text().getBytes(StandardCharsets.UTF_8).length + bytes;
    return deepest <= Limits.PATH_DEPTH_MAX && longest <= Limits.PATH_BYTES_MAX;
  }
}
