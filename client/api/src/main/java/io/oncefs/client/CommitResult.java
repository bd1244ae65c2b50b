package io.oncefs.client;

import java.util.List;

/**
 * The outcome of a committed transaction.
 *
 * @param id the transaction's id
 * @param duplicate whether it was committed before this call, which then appended nothing
 * @param parts where its bytes are. For a duplicate these are the original parts. The masters keep
 *     only the last commit of each name, so an older sequence has no parts and the id 0.
 */
public record CommitResult(long id, boolean duplicate, List<TransactionPart> parts) {

  /** Copies the list. */
  public CommitResult {
    parts = List.copyOf(parts);
  }

  /**
   * Returns where the transaction's bytes start in a file.
   *
   * @throws IllegalArgumentException if no part has this path
   */
  public long offset(String path) {
    return parts.stream()
        .filter(part -> part.path().equals(path))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("the result has no part for " + path))
        .offset();
  }
}
