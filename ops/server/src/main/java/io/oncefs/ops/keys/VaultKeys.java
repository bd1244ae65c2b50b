package io.oncefs.ops.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.chunk.tier.KeyService.DataKey;
import io.oncefs.chunk.tier.KeyService.KeyUnavailable;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Keeps keys in the transit engine of Vault or OpenBao, which never reveals them. Thread-safe. */
final class VaultKeys implements KeyProvider {
  private static final int SECRET_BYTES = 32;

  private final VaultClient client;
  private final VaultToken token;
  private final String location;

  /**
   * @param token is used instead of the token file, unless it is empty
   */
  VaultKeys(KeySettings settings, String token, Clock clock) {
    this.client = new VaultClient(settings, token);
    this.token = new VaultToken(client, clock);
    this.location = "Vault at " + settings.address();
  }

  @Override
  public String location() {
    return location;
  }

  /** See {@link VaultToken#maintain}. */
  void maintainToken() {
    token.maintain();
  }

  @Override
  public String warning(KeyVersion key) {
    return token.warning();
  }

  /** Unlike {@code encrypt}, the call {@code datakey} never creates a missing key. */
  @Override
  public DataKey generate(KeyVersion key) throws KeyUnavailable {
    try {
      JsonNode data =
          client.post(
              "datakey/plaintext/" + key.name(),
              Map.of("key_version", key.number(), "bits", SECRET_BYTES * Byte.SIZE));
      String wrapped = data.path("ciphertext").asText();
      if (!isOfVersion(wrapped, key) || wrapped.length() > KeyVersion.WRAPPED_BYTES_MAX) {
        throw new IOException(location + " has answered without a data key of that version");
      }
      return new DataKey(secretIn(data), wrapped);
    } catch (IOException failed) {
      throw new KeyUnavailable(
          key, String.valueOf(failed.getMessage()), VaultFailure.kindOf(failed));
    }
  }

  private static boolean isOfVersion(String wrapped, KeyVersion key) {
    return wrapped.startsWith("vault:v" + key.number() + ":");
  }

  @Override
  public SecretKey unwrap(KeyVersion key, String wrapped) throws KeyUnavailable {
    if (!isOfVersion(wrapped, key)) {
      throw new KeyUnavailable(
          key, "it is not in the key file, and it was not used in Vault", KeyStatus.Cause.LOST);
    }
    try {
      return secretIn(client.post("decrypt/" + key.name(), Map.of("ciphertext", wrapped)));
    } catch (IOException failed) {
      throw new KeyUnavailable(
          key, String.valueOf(failed.getMessage()), VaultFailure.kindOf(failed));
    }
  }

  private SecretKey secretIn(JsonNode data) throws IOException {
    String text = data.path("plaintext").asText();
    if (!text.matches("[A-Za-z0-9+/]{43}=")) {
      throw new IOException(location + " has answered without a data key");
    }
    return new SecretKeySpec(Base64.getDecoder().decode(text), "AES");
  }

  @Override
  public int newest(String name) throws IOException {
    return client.get("keys/" + name).path("latest_version").asInt();
  }

  @Override
  public void addVersion(String name) throws IOException {
    if (newest(name) == 0) {
      client.post("keys/" + name, Map.of("type", "aes256-gcm96"));
    } else {
      client.post("keys/" + name + "/rotate", Map.of());
    }
  }

  @Override
  public void eraseBelow(KeyVersion kept) throws IOException {
    String key = "keys/" + kept.name();
    if (client.get(key).path("min_available_version").asInt() < kept.number()) {
      client.post(
          key + "/config",
          Map.of("min_decryption_version", kept.number(), "min_encryption_version", kept.number()));
      client.post(key + "/trim", Map.of("min_available_version", kept.number()));
    }
  }

  @Override
  public void destroy(String name) throws IOException {
    if (newest(name) > 0) {
      client.post("keys/" + name + "/config", Map.of("deletion_allowed", true));
      client.delete("keys/" + name);
    }
  }
}
