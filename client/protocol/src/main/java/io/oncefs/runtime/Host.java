package io.oncefs.runtime;

/** Provides a process with its clock, randomness, threads and fault handler. */
public interface Host {
  Clock clock();

  Entropy entropy();

  FaultHandler faults();

  /** Creates an event loop, which the caller must close. */
  EventLoop newLoop(String name);
}
