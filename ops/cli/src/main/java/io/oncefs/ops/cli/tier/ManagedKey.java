package io.oncefs.ops.cli.tier;

import io.oncefs.client.core.Failure;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.keys.ConfiguredKeys;
import io.oncefs.ops.keys.KeyFile;
import io.oncefs.ops.keys.KeyProvider;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.TierChange.ChangeKey.Action;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Changes one key both at the masters and where its secrets are. A secret exists before the masters
 * use it, and is erased only after they have given it up, so every step can be repeated.
 */
final class ManagedKey implements AutoCloseable {
  private final ClusterOptions cluster;
  private final ChunkInspector masters;
  private final String name;
  private final List<KeyStatus> all;
  private final List<KeyStatus> versions;

  private interface Step<T> {
    T run(KeyProvider provider) throws IOException;
  }

  private ManagedKey(
      ClusterOptions cluster, ChunkInspector masters, String name, List<KeyStatus> all) {
    this.cluster = cluster;
    this.masters = masters;
    this.name = name;
    this.all = all;
    this.versions = all.stream().filter(each -> each.key().name().equals(name)).toList();
  }

  static ManagedKey open(ClusterOptions cluster, String name)
      throws CommandFailure, InterruptedException {
    if (!KeyVersion.isName(name)) {
      throw new CommandFailure(ExitCode.USAGE, KeyVersion.NAME_RULE);
    }
    ChunkInspector masters = cluster.inspector();
    try {
      return new ManagedKey(cluster, masters, name, masters.tiers().keys());
    } catch (ChunkInspector.Failed failed) {
      masters.close();
      throw TierCommand.explain(failed);
    }
  }

  /** Returns the versions that the masters knew when the command began, the oldest first. */
  List<KeyStatus> versions() {
    return versions;
  }

  List<KeyStatus> requireVersions() throws CommandFailure {
    if (versions.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "there is no key named " + name, "oncefs key ls");
    }
    return versions;
  }

  /** Returns the version that encrypts new chunks, or null if there is none. */
  @Nullable KeyVersion current() {
    return versions.stream()
        .filter(each -> each.state() == KeyStatus.State.ACTIVE)
        .map(KeyStatus::key)
        .reduce((lower, higher) -> higher)
        .orElse(null);
  }

  KeyVersion requireCurrent() throws CommandFailure {
    requireVersions();
    KeyVersion current = current();
    if (current == null) {
      throw new CommandFailure(ExitCode.EXISTS, "the key " + name + " was destroyed");
    }
    return current;
  }

  long chunks() throws CommandFailure {
    return requireVersions().stream().mapToLong(KeyStatus::chunks).sum();
  }

  /** Looks at every file of the cluster, unless the key has no chunk. */
  EncryptedFiles findFiles() throws CommandFailure, InterruptedException {
    EncryptedFiles files = new EncryptedFiles(masters, name);
    try {
      if (chunks() > 0) {
        files.search(masters.stat("/"));
      }
    } catch (ChunkInspector.Failed failed) {
      throw TierCommand.explain(failed);
    }
    return files;
  }

  String location() throws CommandFailure {
    return withProvider(KeyProvider::location);
  }

  /** Whether Vault has a key of this name, which another cluster or program may use. */
  boolean isInVault() throws CommandFailure {
    return withProvider(provider -> !(provider instanceof KeyFile) && provider.newest(name) > 0);
  }

  /** Activates the provider's newest version, after adding one unless that is above this number. */
  KeyVersion activateAbove(int number) throws CommandFailure, InterruptedException {
    requireSecrets(number);
    requireOtherKeys();
    KeyVersion key =
        withProvider(provider -> {
          if (provider.newest(name) == number) {
            provider.addVersion(name);
          }
          return new KeyVersion(name, Math.max(1, provider.newest(name)));
        });
    String check = withProvider(provider -> provider.generate(key).wrapped());
    change(
        Action.ACTIVATE,
        key,
        check,
        withProvider(provider -> provider instanceof KeyFile)
            ? "; copy " + location() + " to every chunkserver, and run this command again"
            : "");
    return key;
  }

  /** Refuses an outdated copy of the key file, or a configuration that names the wrong place. */
  private void requireSecrets(int number) throws CommandFailure {
    if (withProvider(provider -> provider.newest(name)) < number) {
      throw new CommandFailure(
          ExitCode.USAGE,
          location()
              + " lacks "
              + new KeyVersion(name, number)
              + "; run the command with a chunkserver's configuration",
          "oncefs config explain oncefs.chunkserver.key-file");
    }
  }

  /**
   * A changed key file is copied over those of the chunkservers, so it must not lack another key.
   */
  private void requireOtherKeys() throws CommandFailure {
    if (!withProvider(provider -> provider instanceof KeyFile)) {
      return;
    }
    for (KeyStatus each : all) {
      KeyVersion key = each.key();
      if (each.state() != KeyStatus.State.DESTROYED
          && !key.name().equals(name)
          && withProvider(key.name(), provider -> provider.newest(key.name())) < key.number()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            location()
                + " lacks "
                + key
                + ", which the cluster uses; run the command with a chunkserver's current key file",
            "oncefs config explain oncefs.chunkserver.key-file");
      }
    }
  }

  /** Returns where the secrets were erased, and what else must be done. */
  String eraseBelow(KeyVersion kept) throws CommandFailure, InterruptedException {
    requireSecrets(kept.number());
    requireOtherKeys();
    change(Action.FORGET, kept);
    return withProvider(provider -> {
      provider.eraseBelow(kept);
      return withReminder(provider);
    });
  }

  /** Erases all versions, and returns what has become of the secrets. */
  String destroy() throws CommandFailure, InterruptedException {
    // The provider must answer before the masters are told that the secrets are gone.
    boolean present = withProvider(provider -> provider.newest(name)) > 0;
    KeyVersion current = current();
    if (current != null && versions.stream().allMatch(each -> each.error().isEmpty())) {
      requireSecrets(current.number());
    }
    if (present) {
      requireOtherKeys();
    }
    change(Action.DESTROY, versions.get(0).key());
    return withProvider(provider -> {
      provider.destroy(name);
      return present
          ? "is erased in " + withReminder(provider)
          : "is no longer used, but nothing was erased, because "
              + provider.location()
              + " does not have it; erase it wherever it still is";
    });
  }

  private static String withReminder(KeyProvider provider) {
    return provider.location()
        + (provider instanceof KeyFile
            ? "; copy that file to every chunkserver, and delete its older copies and backups"
            : "; delete its older backups too");
  }

  void change(Action action, KeyVersion key) throws CommandFailure, InterruptedException {
    change(action, key, "", "");
  }

  private void change(Action action, KeyVersion key, String check, String remedy)
      throws CommandFailure, InterruptedException {
    try {
      masters.changeTier(request -> new TierChange.ChangeKey(request, action, key, check));
    } catch (ChunkInspector.Failed failed) {
      throw failed.failure().kind() == Failure.Kind.INVALID_ARGUMENT
          ? new CommandFailure(ExitCode.EXISTS, failed.failure().message() + remedy, null, failed)
          : TierCommand.explain(failed);
    }
  }

  private <T> T withProvider(Step<T> step) throws CommandFailure {
    return withProvider(name, step);
  }

  private <T> T withProvider(String key, Step<T> step) throws CommandFailure {
    try {
      String token = Objects.requireNonNullElse(System.getenv("VAULT_TOKEN"), "");
      return step.run(new ConfiguredKeys(cluster.keys(), token).providerOf(key));
    } catch (IOException failed) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(failed.getMessage()),
          key.equals(name)
              ? null
              : "the command checks every key of the cluster; for a key in Vault, set VAULT_TOKEN"
                  + " to a token that may read it",
          failed);
    }
  }

  @Override
  public void close() {
    masters.close();
  }
}
