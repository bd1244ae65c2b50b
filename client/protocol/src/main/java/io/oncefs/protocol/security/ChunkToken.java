package io.oncefs.protocol.security;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A master's statement of what a user may do with one chunk. A chunkserver verifies it by itself.
 *
 * <pre>
 * token  = %x01 key chunk file expiry rights sealed user mac
 * key, chunk, file, expiry = 8octet    ; big-endian
 * rights = octet                       ; 1 read, 2 write, 4 owns the file, 8 administrator
 * sealed = 24octet                     ; LSN, length and digest; zeros while the chunk is open
 * user   = 1*128octet                  ; ASCII
 * mac    = 32octet                     ; HMAC-SHA256 of all that precedes it
 * </pre>
 *
 * @param key the id of the {@link TokenKey} that signs it
 * @param file the file whose permissions gave these rights
 * @param rights without any, the user may only ask for the chunk's length
 * @param sealedAt {@link Position#ZERO} while the chunk is open
 */
public record ChunkToken(
    long key,
    ChunkId chunk,
    FileId file,
    long expiresMillis,
    int rights,
    Position sealedAt,
    String user) {
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int OWNER = 4;
  public static final int ADMIN = 8;

  private static final byte VERSION = 1;
  private static final int FIXED_BYTES = 2 + 7 * Long.BYTES;
  private static final int MAC_BYTES = 32;
  public static final int BYTES_MAX = FIXED_BYTES + 128 + MAC_BYTES;

  private static final String ALGORITHM = "HmacSHA256";
  private static final ThreadLocal<Mac> MAC = ThreadLocal.withInitial(ChunkToken::newMac);

  public boolean allows(int right) {
    return (rights & right) != 0;
  }

  public Slice sign(Slice secret) {
    byte[] name = user.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + name.length + MAC_BYTES);
    bytes.put(VERSION).putLong(key).putLong(chunk.value()).putLong(file.value());
    bytes.putLong(expiresMillis).put((byte) rights);
    bytes.putLong(sealedAt.lsn()).putLong(sealedAt.length()).putLong(sealedAt.digest().value());
    bytes.put(name);
    byte[] array = bytes.array();
    bytes.put(mac(secret, Slice.of(array, 0, array.length - MAC_BYTES)));
    return Slice.of(array);
  }

  /**
   * Reads a token without verifying it.
   *
   * @throws IllegalArgumentException if the bytes are not a token
   */
  public static ChunkToken parse(Slice token) {
    int nameBytes = token.length() - FIXED_BYTES - MAC_BYTES;
    Checks.argument(
        nameBytes > 0 && token.length() <= BYTES_MAX && token.at(0) == VERSION,
        "the chunk token is malformed");
    ByteBuffer bytes = token.slice(1, FIXED_BYTES - 1).buffer();
    return new ChunkToken(
        bytes.getLong(),
        new ChunkId(bytes.getLong()),
        new FileId(bytes.getLong()),
        bytes.getLong(),
        bytes.get(),
        new Position(bytes.getLong(), bytes.getLong(), new Digest(bytes.getLong())),
        new String(
            token.array(),
            token.arrayOffset() + FIXED_BYTES,
            nameBytes,
            StandardCharsets.US_ASCII));
  }

  /** Whether a token that {@link #parse} accepts was signed with this secret. */
  public static boolean isSigned(Slice token, Slice secret) {
    int signed = token.length() - MAC_BYTES;
    return MessageDigest.isEqual(
        mac(secret, token.slice(0, signed)), token.slice(signed, MAC_BYTES).toBytes());
  }

  static byte[] mac(Slice secret, Slice text) {
    Mac mac = MAC.get();
    try {
      mac.init(new SecretKeySpec(secret.array(), secret.arrayOffset(), secret.length(), ALGORITHM));
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException(unusable);
    }
    mac.update(text.array(), text.arrayOffset(), text.length());
    return mac.doFinal();
  }

  private static Mac newMac() {
    try {
      return Mac.getInstance(ALGORITHM);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }
}
