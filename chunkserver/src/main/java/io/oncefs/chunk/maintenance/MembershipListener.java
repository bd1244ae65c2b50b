package io.oncefs.chunk.maintenance;

/**
 * Receives what the masters say about this server. Called on the control loop, possibly repeatedly.
 */
public interface MembershipListener {
  /** The master has applied this start's registration. */
  void registered();

  /** The masters will never take this server as it is: the message names what to do. */
  void rejected(String message);

  /**
   * A master knows of a later start of this store, or that it was forgotten. If this start is not
   * registered yet, what becomes of it is the answer to its registration.
   */
  void outdated(String message);

  /** Chunks below this are never opened any more. */
  void floor(long floor);

  /** The leading master has something to copy or to drop for this server. */
  void ordersWait();
}
