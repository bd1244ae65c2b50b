package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.real.SystemEntropy;
import java.util.HexFormat;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A user's private directory for unfinished uploads. It is outside the buckets, so nothing of an
 * upload is visible until one rename publishes it.
 */
public final class Staging {
  private static final Logger LOG = LoggerFactory.getLogger(Staging.class);
  private static final Entropy ENTROPY = new SystemEntropy();

  private final OnceFs fs;
  private final String directory;

  public Staging(Caller caller) {
    this.fs = caller.fs();
    this.directory = AccessKeys.UPLOADS + "/" + caller.user();
  }

  String directory() {
    return directory;
  }

  /** Returns 32 random hexadecimal digits. */
  static String newId() {
    return HexFormat.of().toHexDigits(ENTROPY.nextLong())
        + HexFormat.of().toHexDigits(ENTROPY.nextLong());
  }

  String newPath() {
    return directory + "/new-" + newId();
  }

  /**
   * Prepares to replace or create a file with content, its headers and its digests. Its directory
   * must exist.
   */
  FileBuilder newFile(
      String path, Content content, Map<String, String> headers, boolean overwrite) {
    return ObjectInfo.withHeaders(fs.newFile(path), headers)
        .contentAttribute(Digests.ATTRIBUTE, () -> content.digests().text().getBytes(UTF_8))
        .temporaryPath(newPath())
        .maxUnacked(content.windowBytes())
        .parents(false)
        .overwrite(overwrite);
  }

  /** A retention on the root directory also trims staged files. */
  static void requireWhole(FileInfo file, long length) throws S3Error {
    if (file.firstOffset() > 0 || file.length() != length) {
      throw trimmed();
    }
  }

  static S3Error trimmed() {
    return new S3Error(
        Code.InvalidRequest,
        "A retention has trimmed the upload. Exempt " + AccessKeys.HOME + " from it.");
  }

  /** Frees a staged file or directory. If that fails, it expires later. */
  void discard(String path) {
    try {
      fs.delete(path, true);
      fs.emptyTrash(path);
    } catch (NotFound moved) {
      // The staged entry was published, or another gateway removed it first.
    } catch (OnceFsException failed) {
      LOG.warn("cannot remove {}: {}", path, failed.getMessage());
    }
  }

  /** Removes what has not changed since a time: abandoned uploads, and those of killed gateways. */
  public void expire(long beforeMillis) throws OnceFsException {
    try {
      fs.forEachEntry(
          directory,
          each -> {
            if (each.modifiedMillis() < beforeMillis) {
              discard(each.path());
            }
          });
    } catch (NotFound none) {
      // This user has not uploaded anything.
    }
  }
}
