package io.oncefs.client;

/** The transaction is aborted, so none of its bytes are or will be in any file. */
public final class TransactionAborted extends OnceFsException {

  private static final long serialVersionUID = 1L;

  private final TransactionInfo.State state;

  /** Creates the exception with a message and the state of the transaction. */
  public TransactionAborted(String message, TransactionInfo.State state) {
    super(message);
    this.state = state;
  }

  /** Returns why it was aborted: {@code ABORTED}, {@code FENCED} or {@code EXPIRED}. */
  public TransactionInfo.State state() {
    return state;
  }
}
