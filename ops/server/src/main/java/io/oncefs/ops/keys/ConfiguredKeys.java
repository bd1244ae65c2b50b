package io.oncefs.ops.keys;

import io.oncefs.chunk.tier.KeyService;
import io.oncefs.chunk.tier.KeyService.DataKey;
import io.oncefs.chunk.tier.KeyService.KeyUnavailable;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.SystemEntropy;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Takes a key from the key file if it is there, and otherwise from Vault if that is configured.
 * Thread-safe.
 */
public final class ConfiguredKeys implements KeyService {
  private final KeyFile file;
  private final @Nullable VaultKeys vault;

  /**
   * @param vaultToken is used instead of the token file, unless it is empty
   */
  public ConfiguredKeys(KeySettings settings, String vaultToken) {
    this.file = new KeyFile(settings.file(), new SystemEntropy());
    this.vault =
        settings.address().isEmpty()
            ? null
            : new VaultKeys(settings, vaultToken, new RealHost(new HaltOnFault()).clock());
  }

  /** Returns the place that has a key, or would get it. */
  public KeyProvider providerOf(String name) throws IOException {
    return vault == null || file.has(name) ? file : vault;
  }

  private KeyProvider providerOf(KeyVersion key) throws KeyUnavailable {
    try {
      return providerOf(key.name());
    } catch (IOException unreadable) {
      throw new KeyUnavailable(key, String.valueOf(unreadable.getMessage()));
    }
  }

  @Override
  public DataKey generate(KeyVersion key) throws KeyUnavailable {
    return providerOf(key).generate(key);
  }

  @Override
  public SecretKey unwrap(KeyVersion key, String wrapped) throws KeyUnavailable {
    return providerOf(key).unwrap(key, wrapped);
  }

  @Override
  public String warning(KeyVersion key) throws KeyUnavailable {
    return providerOf(key).warning(key);
  }

  /** Keeps the Vault token valid until the loop is closed. The calls to Vault block that loop. */
  public void renewTokenOn(EventLoop loop) {
    VaultKeys keys = vault;
    if (keys != null) {
      loop.after(
          TimeUnit.SECONDS.toNanos(1),
          () -> {
            keys.maintainToken();
            renewTokenOn(loop);
          });
    }
  }
}
