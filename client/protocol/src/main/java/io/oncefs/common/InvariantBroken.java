package io.oncefs.common;

/**
 * Thrown when a defect has led to a state that the protocol rules out. It stops the node, and must
 * not be caught to continue.
 */
public final class InvariantBroken extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public InvariantBroken(String message) {
    super(message);
  }
}
