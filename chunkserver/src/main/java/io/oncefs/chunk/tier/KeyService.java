package io.oncefs.chunk.tier;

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

    public KeyUnavailable(KeyVersion key, String problem) {
      super(key + " is unavailable: " + problem);
    }
  }
}
