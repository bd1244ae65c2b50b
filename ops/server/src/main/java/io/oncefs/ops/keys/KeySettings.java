package io.oncefs.ops.keys;

import com.typesafe.config.Config;
import io.oncefs.common.Checks;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says where the keys of images are. An empty string stands for a setting that is absent.
 *
 * @param file the path of the key file
 * @param address the URL of Vault or OpenBao
 * @param mount the path of its transit engine
 */
public record KeySettings(
    String file, String address, String mount, String namespace, String tokenFile, String caFile) {
  public static final KeySettings NONE = new KeySettings("", "", "", "", "", "");

  private static final Pattern ADDRESS =
      Pattern.compile(
          "|https?://(?:[A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:.]+])(?::[0-9]{1,5})?/?");
  private static final Pattern PATH = Pattern.compile("/?(?:[A-Za-z0-9_-][A-Za-z0-9._-]*+/?)*+");

  /**
   * Reads {@code oncefs.chunkserver}.
   *
   * @param configFile the file beside which the key file and the token are by default
   */
  public static KeySettings of(Config chunkserver, Optional<Path> configFile) {
    return new KeySettings(
        orBeside(chunkserver.getString("key-file"), configFile, "image-keys"),
        checkAddress(chunkserver.getString("vault.address")).replaceFirst("/$", ""),
        checkPath(chunkserver.getString("vault.mount")).replaceAll("^/|/$", ""),
        checkPath(chunkserver.getString("vault.namespace")),
        orBeside(chunkserver.getString("vault.token-file"), configFile, "vault-token"),
        chunkserver.getString("vault.ca-file"));
  }

  /** Returns a configured path, or else that of a file beside the configuration file. */
  public static String orBeside(String configured, Optional<Path> configFile, String name) {
    return configured.isEmpty()
        ? configFile.map(each -> each.resolveSibling(name).toString()).orElse("")
        : configured;
  }

  /** Refuses an invalid address without repeating it, because it may hold a password. */
  public static String checkAddress(String address) {
    Checks.argument(
        ADDRESS.matcher(address).matches(),
        "expected https://HOST[:PORT] or http://HOST[:PORT], without credentials or a path");
    return address;
  }

  /** Refuses an invalid mount or namespace. */
  public static String checkPath(String path) {
    Checks.argument(
        PATH.matcher(path).matches(),
        "expected names of letters, digits and . _ -, separated by slashes");
    return path;
  }
}
