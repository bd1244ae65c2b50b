package io.oncefs.client.flow;

import org.jspecify.annotations.Nullable;

/**
 * Lets a caller finish its waits although its thread is interrupted, as calls to a local disk do.
 * The thread is interrupted again afterwards.
 */
public final class Interrupts {
  private enum Deferral {
    NOT_INTERRUPTED,
    INTERRUPTED
  }

  private static final ThreadLocal<@Nullable Deferral> DEFERRAL = new ThreadLocal<>();

  /** Work that may wait. */
  public interface Work<T, E extends Exception> {
    T run() throws E;
  }

  /** A wait that can be repeated after an interrupt. */
  public interface Wait<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  private Interrupts() {}

  /** Runs work whose {@linkplain #await waits} ignore interrupts. */
  public static <T, E extends Exception> T deferDuring(Work<T, E> work) throws E {
    if (DEFERRAL.get() != null) {
      return work.run();
    }
    DEFERRAL.set(Deferral.NOT_INTERRUPTED);
    try {
      return work.run();
    } finally {
      if (DEFERRAL.get() == Deferral.INTERRUPTED) {
        Thread.currentThread().interrupt();
      }
      DEFERRAL.remove();
    }
  }

  /** Waits, and throws for an interrupt unless the thread defers it. */
  public static <T, E extends Exception> T await(Wait<T, E> wait) throws E, InterruptedException {
    while (true) {
      try {
        return wait.run();
      } catch (InterruptedException interrupted) {
        if (DEFERRAL.get() == null) {
          throw interrupted;
        }
        DEFERRAL.set(Deferral.INTERRUPTED);
      }
    }
  }
}
