package io.oncefs.runtime;

/**
 * Where time is read. Decisions use {@link #nanos}; {@link #wallMillis} is shown or logged, and
 * tells {@link SuspendProofClock} how long a machine slept.
 */
public interface Clock {
  /** Monotonic nanoseconds; only differences within one process mean anything. */
  long nanos();

  /** Milliseconds since the epoch; may jump either way. */
  long wallMillis();
}
