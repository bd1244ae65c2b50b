package io.oncefs.runtime;

/**
 * The source of time. Decisions use {@link #nanos}. {@link #wallMillis} is for display and logs,
 * and tells {@link SuspendProofClock} how long a machine was suspended.
 */
public interface Clock {
  /** Returns monotonic nanoseconds. Only differences within one process are meaningful. */
  long nanos();

  /** Returns milliseconds since the Unix epoch. It may jump in either direction. */
  long wallMillis();
}
