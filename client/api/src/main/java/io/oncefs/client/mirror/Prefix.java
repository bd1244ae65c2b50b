package io.oncefs.client.mirror;

import io.oncefs.protocol.FileLayout;

/** The first bytes of a source file, as they were after a number of truncations. */
record Prefix(long length, long truncations) {
  /** Returns how many of these bytes the file still has after its later truncations. */
  long lengthAfter(FileLayout.Truncations later) {
    return Math.min(length, later.unchangedSince(truncations));
  }
}
