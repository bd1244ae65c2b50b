package io.oncefs.master.model;

import io.oncefs.common.Limits;
import io.oncefs.protocol.file.FileOptions;
import org.jspecify.annotations.Nullable;

/** Defines the rules for a file's options: replication factor, minimum replicas and chunk size. */
public final class FileOptionRules {
  private FileOptionRules() {}

  /** Describes what is wrong with a complete set of options; null if they are valid. */
  public static @Nullable String problemWith(FileOptions options) {
    if (options.replication() < 1 || options.replication() > Limits.REPLICATION_MAX) {
      return "replication must be between 1 and "
          + Limits.REPLICATION_MAX
          + "; got "
          + options.replication();
    }
    if (options.minimumReplicas() < 1 || options.minimumReplicas() > options.replication()) {
      return "minimum replicas must be between 1 and the replication ("
          + options.replication()
          + "); got "
          + options.minimumReplicas();
    }
    if (options.chunkBytes() < Limits.CHUNK_BYTES_MIN
        || options.chunkBytes() > Limits.CHUNK_BYTES_MAX) {
      return "chunk size must be between "
          + Limits.CHUNK_BYTES_MIN
          + " and "
          + Limits.CHUNK_BYTES_MAX
          + " bytes; got "
          + options.chunkBytes();
    }
    return null;
  }

  /**
   * Replaces each zero with its default. The default minimum is capped at the file's replication
   * factor.
   */
  public static FileOptions complete(FileOptions wanted, FileOptions defaults) {
    int replication = wanted.replication() == 0 ? defaults.replication() : wanted.replication();
    int minimum =
        wanted.minimumReplicas() == 0
            ? Math.min(defaults.minimumReplicas(), replication)
            : wanted.minimumReplicas();
    long chunkBytes = wanted.chunkBytes() == 0 ? defaults.chunkBytes() : wanted.chunkBytes();
    return new FileOptions(replication, minimum, chunkBytes);
  }
}
