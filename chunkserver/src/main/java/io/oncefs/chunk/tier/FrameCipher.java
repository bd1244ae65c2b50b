package io.oncefs.chunk.tier;

import com.google.common.hash.Hashing;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.FrameIndex;
import io.oncefs.protocol.tier.ImageId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the frames of one image with AES-256-GCM. The nonce is the frame's number, so a data key
 * must encrypt only one image. Every frame also authenticates the image's name and its whole index.
 */
final class FrameCipher {
  static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final SecretKey key;
  private final byte[] associatedData;

  FrameCipher(SecretKey key, ClusterId cluster, ImageId image, Slice index) {
    this.key = key;
    this.associatedData =
        Hashing.sha256()
            .newHasher()
            .putString(ImageFormat.key(cluster, image), StandardCharsets.US_ASCII)
            .putBytes(index.buffer())
            .hash()
            .asBytes();
  }

  /** Returns the length of a frame as it is stored. */
  static int storedLength(FrameIndex index, int frame) {
    return index.lengths().get(frame) + (index.encoding().key() == null ? 0 : TAG_BYTES);
  }

  Slice encrypt(int frame, Slice bytes) {
    try {
      return run(Cipher.ENCRYPT_MODE, frame, bytes);
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException("AES-GCM cannot be used", unsupported);
    }
  }

  /** Returns null unless these are the bytes that were encrypted as this frame of this image. */
  @Nullable Slice decrypt(int frame, Slice bytes) {
    try {
      return run(Cipher.DECRYPT_MODE, frame, bytes);
    } catch (AEADBadTagException changed) {
      return null;
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException("AES-GCM cannot be used", unsupported);
    }
  }

  private Slice run(int mode, int frame, Slice bytes) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(frame).array();
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(associatedData);
    return Slice.of(cipher.doFinal(bytes.array(), bytes.arrayOffset(), bytes.length()));
  }
}
