package io.oncefs.chunk.tier;

import io.oncefs.chunk.tier.KeyService.DataKey;
import io.oncefs.chunk.tier.KeyService.KeyUnavailable;
import io.oncefs.protocol.tier.KeyVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** A key service in memory, which can be switched off. */
public final class MemoryKeys implements KeyService {
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, SecretKey> secrets = new HashMap<>();
  boolean down;

  @Override
  public DataKey generate(KeyVersion key) throws KeyUnavailable {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    String wrapped = key + "/" + secrets.size();
    secrets.put(wrapped, new SecretKeySpec(secret, "AES"));
    return new DataKey(unwrap(key, wrapped), wrapped);
  }

  @Override
  public SecretKey unwrap(KeyVersion key, String wrapped) throws KeyUnavailable {
    if (down || !wrapped.startsWith(key + "/") || !secrets.containsKey(wrapped)) {
      throw new KeyUnavailable(key, "it is not here");
    }
    return secrets.get(wrapped);
  }
}
