package io.oncefs.runtime;

import io.oncefs.common.Id128;

/** The source of randomness. */
public interface Entropy {
  /** Returns 64 random bits. */
  long nextLong();

  /** Returns a uniform value from 0 (inclusive) to the bound (exclusive). */
  default int nextInt(int bound) {
    return (int) Long.remainderUnsigned(nextLong(), bound);
  }

  /** Returns a new random id. */
  default Id128 nextId() {
    return new Id128(nextLong(), nextLong());
  }
}
