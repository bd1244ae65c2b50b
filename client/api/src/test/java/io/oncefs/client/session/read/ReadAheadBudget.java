package io.oncefs.client.session.read;

/** Exposes the read-ahead budget to tests in other packages. */
public final class ReadAheadBudget {
  private ReadAheadBudget() {}

  /** Returns how many pieces all readers of this client may still read ahead. */
  public static int availablePieces(FileReadSession file) {
    return file.readAheadPermits().availablePermits();
  }
}
