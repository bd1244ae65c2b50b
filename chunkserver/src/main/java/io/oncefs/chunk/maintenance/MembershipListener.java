package io.oncefs.chunk.maintenance;

/**
 * Receives what the masters say about this server. Called on the control loop, possibly repeatedly.
 */
public interface MembershipListener {
  /** The masters have registered this generation. */
  void registered();

  /** Called when the masters permanently refuse this server. The message gives the remedy. */
  void rejected(String message);

  /**
   * A master knows a later generation of this store, or has forgotten the store. If this generation
   * is not registered yet, the reply to its registration decides.
   */
  void outdated(String message);

  /** No chunk below this id will be opened any more. */
  void floor(long floor);

  /** The leading master has copy or delete commands for this server. */
  void commandsPending();

  /** The cluster has a tier. */
  void tiersDefined();
}
