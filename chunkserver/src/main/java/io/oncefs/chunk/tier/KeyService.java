package io.oncefs.chunk.tier;

import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;
import java.io.IOException;
import javax.crypto.SecretKey;

/**
 * Wraps and unwraps the data keys of images with named keys. Every call blocks, ends within a few
 * seconds, and may be made on any thread.
 */
public interface KeyService {
  /** Returns a new random AES key of 256 bits. */
  DataKey generate(KeyVersion key) throws KeyUnavailable;

  /** Returns the secret of a data key that {@link #generate} has made with the same version. */
  SecretKey unwrap(KeyVersion key, String wrapped) throws KeyUnavailable;

  /** Says why a key that works will soon be unavailable, or returns an empty string. */
  default String warning(KeyVersion key) throws KeyUnavailable {
    return "";
  }

  /**
   * The key of one image.
   *
   * @param wrapped the secret, encrypted with the named key
   */
  record DataKey(SecretKey secret, String wrapped) {
    @Override
    public String toString() {
      return "a data key";
    }
  }

  /**
   * Thrown if a key is missing or wrong, or its server fails. It never means that an image is
   * damaged. The message is shown to users, and must contain no secret.
   */
  final class KeyUnavailable extends IOException {
    private static final long serialVersionUID = 1L;

    private final KeyStatus.Cause kind;

    public KeyUnavailable(KeyVersion key, String problem) {
      this(key, problem, KeyStatus.Cause.UNKNOWN);
    }

    public KeyUnavailable(KeyVersion key, String problem, KeyStatus.Cause kind) {
      super(key + " is unavailable: " + problem);
      this.kind = kind;
    }

    public KeyStatus.Cause kind() {
      return kind;
    }
  }
}
