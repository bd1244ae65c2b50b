package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.common.Slice;
import java.util.concurrent.CompletableFuture;

/**
 * One append, with the future for its outcome.
 *
 * @param sequence {@link #NEXT} for the writer's next sequence
 * @param startNanos when the caller made the append
 */
record AppendTicket(
    long sequence,
    Slice bytes,
    int crc32c,
    long ifLength,
    long startNanos,
    CompletableFuture<Appended> outcome) {
  static final long NEXT = 0;

  boolean isSameContentAs(AppendTicket other) {
    return crc32c == other.crc32c && bytes.length() == other.bytes.length();
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(this);
  }
}
