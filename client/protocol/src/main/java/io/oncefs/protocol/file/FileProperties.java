package io.oncefs.protocol.file;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.security.Permission;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a file or directory that its {@link FileStatus} does not include.
 *
 * @param attributes sorted by name
 * @param retention the retention that applies to it; null if none does
 * @param retentionPath where that retention is set: at this path or at an ancestor; empty if none
 *     applies
 * @param quota null if it has no quota of its own
 * @param usage what lies below it; null unless it is a directory whose usage the masters count,
 *     which they do in every tree with a quota
 * @param saved null unless it is in a snapshot that was taken at {@link
 *     io.oncefs.protocol.cluster.FeatureLevel#V4} or later
 * @param policy the storage policy that applies; null if none
 * @param policyPath where that policy is set
 */
public record FileProperties(
    List<Attribute> attributes,
    @Nullable Retention retention,
    String retentionPath,
    @Nullable Quota quota,
    @Nullable Usage usage,
    @Nullable Saved saved,
    @Nullable Policy policy,
    String policyPath) {
  public FileProperties {
    attributes = List.copyOf(attributes);
  }

  /**
   * Says where sealed chunks are stored.
   *
   * @param tier the name of a tier, or {@link io.oncefs.protocol.tier.Tier#REPLICATED}
   * @param afterMillis how long after its seal a chunk moves there, in cluster time
   * @param key the name of the key that encrypts the images; empty if they are not encrypted
   */
  public record Policy(String tier, long afterMillis, boolean compress, String key) {
    /** Creates a policy for plain images. */
    public Policy(String tier, long afterMillis) {
      this(tier, afterMillis, false, "");
    }

    public boolean isPlain() {
      return !compress && key.isEmpty();
    }
  }

  /**
   * What a snapshot records about the original of an entry, but does not apply to the entry.
   *
   * @param retention null if it had none of its own
   * @param retentionUser who set that retention; empty for an administrator
   * @param policy null if it had none of its own, or below {@link
   *     io.oncefs.protocol.cluster.FeatureLevel#V9}
   * @param permission null unless the entry is a top that was narrowed
   */
  public record Saved(
      boolean finished,
      @Nullable Retention retention,
      String retentionUser,
      @Nullable Quota quota,
      @Nullable Policy policy,
      @Nullable Permission permission) {
    public static final Saved NONE = new Saved(false, null, "", null, null, null);

    public Saved withPermission(@Nullable Permission original) {
      return new Saved(finished, retention, retentionUser, quota, policy, original);
    }
  }

  /** A named value on a file or directory. */
  public record Attribute(String name, Slice value) {

    /**
     * Returns this attribute as a statement about one version of a file. Its value then starts with
     * the file's original id, length and modification time, each in decimal and followed by a
     * space.
     */
    public Attribute boundTo(FileId file, long length, long modifiedMillis) {
      byte[] version =
          (file.value() + " " + length + " " + modifiedMillis + " ")
              .getBytes(StandardCharsets.UTF_8);
      byte[] bound = Arrays.copyOf(version, version.length + value.length());
      value.copyTo(bound, version.length);
      return new Attribute(name, Slice.of(bound));
    }
  }

  /**
   * The attribute in which a writer notes the cluster time, in decimal milliseconds. No retention
   * deletes the file before that time is older than its maximum age.
   */
  public static final String IN_USE_ATTRIBUTE = "oncefs.in-use";

  /**
   * Says when the head of a file is trimmed. A value of 0 means no limit.
   *
   * @param maxAgeMillis chunks that were sealed longer ago are dropped
   * @param maxBytes chunks are dropped as long as this many bytes remain
   * @param deletesEmptied whether a file whose bytes have all expired moves to the trash
   */
  public record Retention(long maxAgeMillis, long maxBytes, boolean deletesEmptied) {
    /** Exempts a path from the retention of the directories above it. */
    public static final Retention FOREVER = new Retention(0, 0);

    /** Creates a retention that deletes no file. */
    public Retention(long maxAgeMillis, long maxBytes) {
      this(maxAgeMillis, maxBytes, false);
    }

    /** Returns the same limits, in a retention that deletes no file. */
    public Retention limits() {
      return new Retention(maxAgeMillis, maxBytes);
    }
  }

  /** Limits the {@link Usage} of a directory tree. */
  public record Quota(long names, long bytes) {
    public static final long UNLIMITED = Long.MAX_VALUE;
  }

  /**
   * What lies below a directory.
   *
   * @param names the number of files and directories, not counting the directory itself
   * @param bytes the readable bytes of the files, with each open chunk counted at its capacity
   */
  public record Usage(long names, long bytes) {
    public static final Usage NONE = new Usage(0, 0);

    public Usage plus(Usage other) {
      return new Usage(names + other.names, bytes + other.bytes);
    }

    public Usage negated() {
      return new Usage(-names, -bytes);
    }
  }
}
