package io.oncefs.client;

import java.util.List;

/**
 * The outcome of a committed transaction.
 *
 * @param id the transaction's id
 * @param duplicate whether it was committed before this call, which then appended nothing
 * @param parts where its bytes are. For a duplicate these are the original parts. The masters keep
 *     only the last commit of each name, so an older sequence has no parts and the id 0.
 * @param resumed whether the name and sequence were already prepared when the transaction began.
 *     The parts are then the prepared ones, and the new appends were ignored.
 */
public record CommitResult(
    long id, boolean duplicate, List<TransactionPart> parts, boolean resumed) {

  /** Copies the list. */
  public CommitResult {
    parts = List.copyOf(parts);
  }

  /**
   * Returns where the transaction's bytes start in a file, or -1 if no part has this path. A
   * duplicate may have no parts, and names them by their current paths.
   */
  public long offset(String path) {
    return parts.stream()
        .filter(part -> part.path().equals(path))
        .mapToLong(TransactionPart::offset)
        .findFirst()
        .orElse(-1);
  }
}
