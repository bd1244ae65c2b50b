package io.oncefs.ops.encryption;

import io.oncefs.client.InvalidArgument;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.SavedProperties;
import io.oncefs.client.SnapshotInfo;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.StoragePolicyInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a copy that reads its bytes and writes them again. The masters keep the key of a clone,
 * but cannot know where written bytes come from.
 */
public final class DecryptionCheck {
  private final OnceFs fs;

  public DecryptionCheck(OnceFs fs) {
    this.fs = fs;
  }

  /** Says why such a copy must not be made, or returns null. The target need not exist. */
  public @Nullable String refusal(String source, String target) throws OnceFsException {
    // The policy of a file that is replaced may or may not pass on to the copy.
    for (StoragePolicy each : List.of(policyAt(parentOf(target)), policyAt(target))) {
      if (each.key().isEmpty()
          && !each.tier().equals(StoragePolicy.REPLICATED.tier())
          && isEncrypted(source)) {
        return source
            + " is encrypted, and this copy cannot share its chunks, so it would be stored in "
            + each.tier()
            + " without encryption; copy it to a directory whose policy has a key";
      }
    }
    return null;
  }

  private boolean isEncrypted(String file) throws OnceFsException {
    return !policyAt(file).key().isEmpty()
        || !originalPolicy(file).key().isEmpty()
        || fs.locations(file, 0, Long.MAX_VALUE).stream().anyMatch(each -> !each.key().isEmpty());
  }

  /**
   * Returns the policy that a snapshot has saved for a file, or else that of the snapshot's source.
   */
  private StoragePolicy originalPolicy(String file) throws OnceFsException {
    for (String path = file; !path.equals("/"); path = parentOf(path)) {
      try {
        SavedProperties saved = fs.savedProperties(path).orElse(null);
        if (saved == null && path.equals(file)) {
          return StoragePolicy.REPLICATED;
        } else if (saved != null && saved.storagePolicy().isPresent()) {
          return saved.storagePolicy().get();
        }
      } catch (PermissionDenied unreadable) {
        // The user may pass through a directory without being permitted to read it.
      }
    }
    for (SnapshotInfo each : fs.snapshots()) {
      if (file.startsWith(each.path() + "/")) {
        return policyAt(each.source());
      }
    }
    return StoragePolicy.REPLICATED;
  }

  /** Returns the policy of a path, or of the nearest directory above it that can be read. */
  private StoragePolicy policyAt(String path) throws OnceFsException {
    try {
      return fs.storagePolicy(path).map(StoragePolicyInfo::policy).orElse(StoragePolicy.REPLICATED);
    } catch (NotFound | NotADirectory | PermissionDenied unknown) {
      return path.equals("/") ? StoragePolicy.REPLICATED : policyAt(parentOf(path));
    } catch (InvalidArgument invalid) {
      return StoragePolicy.REPLICATED;
    }
  }

  private static String parentOf(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }
}
