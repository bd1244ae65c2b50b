package io.oncefs.client;

/** The transaction cannot be aborted, because it is committed. */
public final class TransactionCommitted extends OnceFsException {

  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public TransactionCommitted(String message) {
    super(message);
  }
}
