package io.oncefs.protocol.security;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * A master's statement that a user has found a file or directory. File ids are easy to guess, so a
 * request that names a file by its id carries this proof. It grants no permission.
 *
 * @param key the id of the {@link TokenKey} that signs it
 * @param signature binds it to the user and the file; empty while the cluster has no key
 * @param pathDigest the digest of the file's path. It outlasts the key, but not a rename.
 */
public record FileHandle(FileId file, long key, Slice signature, Slice pathDigest) {
  public static final int DIGEST_BYTES = 32;

  /** A chunk token starts with another byte, so neither can pass for the other. */
  private static final byte KIND = 'F';

  /** Creates a user's handle. The path is null for a file that has none. */
  public static FileHandle of(
      FileId file, @Nullable String path, String user, @Nullable TokenKey key) {
    return new FileHandle(
        file,
        key == null ? 0 : key.id(),
        key == null ? Slice.EMPTY : signature(file, user, key),
        path == null ? Slice.EMPTY : digest(path));
  }

  /** Whether this key signed the handle for this user. */
  public boolean isSigned(String user, TokenKey signer) {
    return signer.id() == key
        && MessageDigest.isEqual(signature(file, user, signer).toBytes(), signature.toBytes());
  }

  /** Whether the handle was made for this path. */
  public boolean hasPath(String path) {
    return MessageDigest.isEqual(digest(path).toBytes(), pathDigest.toBytes());
  }

  private static Slice signature(FileId file, String user, TokenKey key) {
    byte[] name = user.getBytes(StandardCharsets.UTF_8);
    ByteBuffer text = ByteBuffer.allocate(1 + Long.BYTES + name.length);
    text.put(KIND).putLong(file.value()).put(name);
    return Slice.of(ChunkToken.mac(key.secret(), Slice.of(text.array())));
  }

  private static Slice digest(String path) {
    return BearerToken.hashOf(path);
  }
}
