package io.oncefs.protocol.tier;

/**
 * Describes a version of a key as the leading master sees it.
 *
 * @param chunks the chunks whose images it encrypts
 * @param error why a chunkserver cannot use it; empty if all can
 */
public record KeyStatus(KeyVersion key, State state, long chunks, String error) {
  /** The stages in the life of a version. */
  public enum State {
    /** Its images stay as they are. The highest active version of a key encrypts new ones. */
    ACTIVE,
    /** Its images are being written again. */
    RETIRED,
    /** Its images can never be read again. */
    DESTROYED
  }
}
