package io.oncefs.ops.gateway.store;

import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the parts of a user's multipart uploads to the quotas above their object. The parts wait
 * outside the bucket, so the masters count them there only when the upload is completed.
 */
final class PartQuotas {
  /** Reads the bytes of the user's unfinished uploads, by the path of their object. */
  interface Pending {
    Map<String, Long> bytesByTarget() throws OnceFsException;
  }

  private final OnceFs fs;
  private final String target;

  /** The directories above the object that limit their bytes, each with a final slash. */
  private final List<String> limited = new ArrayList<>();

  PartQuotas(OnceFs fs, ObjectPath object) throws OnceFsException {
    this.fs = fs;
    this.target = object.path();
    for (int slash = 0; slash >= 0; slash = target.indexOf('/', slash + 1)) {
      String directory = target.substring(0, slash + 1);
      if (quotaOf(directory).isPresent()) {
        limited.add(directory);
      }
    }
  }

  private Optional<QuotaInfo> quotaOf(String directory) throws OnceFsException {
    try {
      return fs.quota(directory.substring(0, Math.max(1, directory.length() - 1)))
          .filter(quota -> quota.maxBytes() != QuotaInfo.UNLIMITED);
    } catch (NotFound | NotADirectory | PermissionDenied unknown) {
      return Optional.empty();
    }
  }

  /**
   * Fails unless the unfinished uploads fit into every quota.
   *
   * @param part the path of a part that is about to be stored
   * @param length its new length
   */
  void require(Pending pending, String part, long length) throws OnceFsException, S3Error {
    if (limited.isEmpty()) {
      return;
    }
    Map<String, Long> uploads = pending.bytesByTarget();
    // The upload replaces the existing object, and the part replaces an earlier part with the same
    // number.
    long change = length - lengthOf(part) - lengthOf(target);
    for (String directory : limited) {
      long needed = change;
      for (Map.Entry<String, Long> each : uploads.entrySet()) {
        needed += each.getKey().startsWith(directory) ? each.getValue() : 0;
      }
      QuotaInfo quota = quotaOf(directory).orElse(null);
      if (quota != null && needed > Math.max(0, quota.maxBytes() - quota.bytes())) {
        throw new S3Error(
            S3Error.Code.QuotaExceeded,
            "The quota of "
                + directory
                + " is "
                + quota.maxBytes()
                + " bytes; "
                + quota.bytes()
                + " are used, and your unfinished uploads need "
                + needed
                + " more.");
      }
    }
  }

  private long lengthOf(String path) throws OnceFsException {
    try {
      return fs.stat(path).length();
    } catch (NotFound | NotADirectory none) {
      return 0;
    }
  }
}
