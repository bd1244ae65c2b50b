package io.oncefs.master.model.row;

import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;

/**
 * Stores a version of a key, without its secret.
 *
 * @param check a random data key that it has wrapped; empty if restored masters know it only from
 *     an image
 * @param images the number of images that it encrypts
 */
public record KeyRow(KeyVersion key, KeyStatus.State state, String check, long images) {
  public KeyRow with(KeyStatus.State changed) {
    return new KeyRow(key, changed, check, images);
  }

  public KeyRow plus(int count) {
    return new KeyRow(key, state, check, images + count);
  }
}
