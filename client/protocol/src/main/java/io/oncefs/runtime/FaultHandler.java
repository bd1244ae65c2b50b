package io.oncefs.runtime;

/**
 * Handles a broken invariant or a failed disk. It halts a production server, and fails a
 * simulation.
 */
public interface FaultHandler {
  /**
   * Reports that this process must not continue. The caller must return at once, and change no
   * further state.
   */
  void fatal(String what, Throwable cause);
}
