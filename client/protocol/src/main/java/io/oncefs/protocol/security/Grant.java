package io.oncefs.protocol.security;

import io.oncefs.common.Slice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a master sends to an authenticated caller together with a reply.
 *
 * @param principal who the master takes the caller for
 * @param chunkTokens for a client: one signed {@link ChunkToken} for each chunk in the reply
 * @param lifetimeMillis how long these tokens last
 * @param keys for a chunkserver: the keys that verify chunk tokens, oldest first
 * @param handle for a client: its proof that it has found the file or directory of the reply
 */
public record Grant(
    String principal,
    List<Slice> chunkTokens,
    long lifetimeMillis,
    List<TokenKey> keys,
    @Nullable FileHandle handle) {
  public Grant {
    chunkTokens = List.copyOf(chunkTokens);
    keys = List.copyOf(keys);
  }
}
