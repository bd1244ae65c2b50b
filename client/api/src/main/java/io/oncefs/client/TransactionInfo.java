package io.oncefs.client;

import java.util.List;

/**
 * The status of a transaction.
 *
 * @param name empty if it has none
 * @param sequence 0 if it has no name
 * @param createdMillis when it began, in milliseconds since the Unix epoch
 * @param deadlineMillis when it is aborted if it is still undecided. Time during which the cluster
 *     has no leader postpones that.
 * @param parts the files that it appends to; an open transaction may not have staged all yet
 */
public record TransactionInfo(
    long id,
    String name,
    long sequence,
    State state,
    long createdMillis,
    long deadlineMillis,
    List<TransactionPart> parts) {

  /** Copies the list. */
  public TransactionInfo {
    parts = List.copyOf(parts);
  }

  /** The states of a transaction. All but the first two are final. */
  public enum State {
    /** Its client may still append. */
    OPEN,
    /** Its bytes are durable, and anyone with its id can commit or abort it. */
    PREPARED,
    /** Its bytes are in its files. */
    COMMITTED,
    /** The transaction was aborted on request. */
    ABORTED,
    /** The transaction was aborted because another one took over its name. */
    FENCED,
    /** The transaction was aborted at its deadline. */
    EXPIRED
  }
}
