package io.oncefs.ops.cli.file.follow;

import io.oncefs.common.Checks;

/**
 * A position in a local log that may be rotated. The position at which a record ends is its
 * sequence number, so the writer's last sequence says where to resume, and no local state is kept.
 *
 * <p>Generation 0 holds no lines. It has one empty record, whose offset is the time of the first
 * run in milliseconds. That time says where to resume if no line has been shipped yet.
 *
 * @param generation the number of the current file, which rises from 1 and may skip numbers
 * @param offset the offset in the current file, below 4 TiB
 */
record LogPosition(long generation, long offset) {
  private static final int OFFSET_BITS = 42;

  LogPosition {
    Checks.argument(offset >> OFFSET_BITS == 0, "a followed file must be smaller than 4 TiB");
  }

  static LogPosition ofSequence(long sequence) {
    return new LogPosition(sequence >> OFFSET_BITS, sequence & ((1L << OFFSET_BITS) - 1));
  }

  /** Limits a time in milliseconds to what the offset can hold. */
  static long clamp(long millis) {
    return Math.max(0, Math.min(millis, (1L << OFFSET_BITS) - 1));
  }

  long sequence() {
    return generation << OFFSET_BITS | offset;
  }

  LogPosition plus(long bytes) {
    return new LogPosition(generation, offset + bytes);
  }
}
