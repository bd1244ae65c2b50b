package io.oncefs.ops.keys;

import io.oncefs.chunk.tier.KeyService;
import io.oncefs.protocol.tier.KeyVersion;
import java.io.IOException;

/**
 * A place that keeps named keys. Chunkservers use them, and the command line manages them. No
 * message contains a secret.
 */
public interface KeyProvider extends KeyService {
  /** Returns the number of a key's newest version, or 0 if it has no such key. */
  int newest(String name) throws IOException;

  /** Creates a key, or adds a version to it. */
  void addVersion(String name) throws IOException;

  /** Erases the secrets of the key's versions below this one. */
  void eraseBelow(KeyVersion kept) throws IOException;

  /** Erases all secrets of a key, if it has any. */
  void destroy(String name) throws IOException;

  /** Names the place for a message. */
  String location();
}
