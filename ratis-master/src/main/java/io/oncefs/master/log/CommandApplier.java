package io.oncefs.master.log;

import io.oncefs.master.tables.AppliedPosition;

/**
 * Applies logged commands to the tables.
 *
 * <p>It is called by one thread, in log order, inside {@link
 * io.oncefs.master.tables.TableStore#apply}, with the same arguments on every master. It must be
 * total and deterministic: a refusal is a result, and no clock, randomness or local configuration
 * may influence it. An exception stops the master, because skipping a command would make it diverge
 * from the others.
 */
@FunctionalInterface
public interface CommandApplier {
  /**
   * Applies a command, and returns its encoded result.
   *
   * @param position the position of its log entry, which may hold other commands too
   */
  byte[] apply(AppliedPosition position, byte[] command);
}
