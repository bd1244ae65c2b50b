package io.oncefs.peers.worker;

/**
 * The work that one system did in one turn. A pause is an amount of 1 with its length as the time,
 * so a higher rate is always better.
 */
public record Slice(double amount, double seconds) {
  /** Returns a slice that began at the given {@link System#nanoTime} and ends now. */
  public static Slice since(long startNanos, long amount) {
    return new Slice((double) amount, (System.nanoTime() - startNanos) / 1e9);
  }

  public double rate() {
    return amount / seconds;
  }
}
