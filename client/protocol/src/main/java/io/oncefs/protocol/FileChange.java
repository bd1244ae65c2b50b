package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.CLIENT;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the content or properties of a file or directory. See ops/docs/files.md for their
 * semantics.
 */
public sealed interface FileChange extends MasterRequest.Change {
  /** The file or directory that is changed or created. */
  String path();

  /** Shortens a file. */
  @SentBy(CLIENT)
  record Truncate(RequestId request, String path, long length) implements FileChange {}

  /**
   * Drops the bytes before an offset. An offset that is already trimmed changes nothing.
   *
   * @param afterCommit 0, or the id of a recent transaction. Nothing is trimmed unless that has
   *     appended to this file.
   */
  @SentBy(CLIENT)
  record Trim(RequestId request, String path, long offset, long afterCommit) implements FileChange {
    public Trim(RequestId request, String path, long offset) {
      this(request, path, offset, 0);
    }
  }

  /**
   * Moves the readable bytes of the sources to the end of a file, and removes the sources.
   *
   * @param finish whether the file becomes final in the same step; only then may there be no
   *     sources
   */
  @SentBy(CLIENT)
  record Concat(RequestId request, String path, List<String> sources, boolean finish)
      implements FileChange {
    public Concat {
      sources = List.copyOf(sources);
    }
  }

  /**
   * Creates a file that shares the chunks of {@code source}, and copies its options and attributes.
   */
  @SentBy(CLIENT)
  record Clone(RequestId request, String path, String source) implements FileChange {}

  /**
   * Starts a snapshot of the directory {@code source}. The leader completes it in the background.
   * Until then, reads of it are answered with {@code UNAVAILABLE}.
   */
  @SentBy(CLIENT)
  record CreateSnapshot(RequestId request, String path, String source) implements FileChange {}

  /** Removes a snapshot permanently, whether or not it is complete. */
  @SentBy(CLIENT)
  record DeleteSnapshot(RequestId request, String path) implements FileChange {}

  /** Creates an empty file, which must not exist, together with its attributes. */
  @SentBy(CLIENT)
  record CreateWithAttributes(
      RequestId request,
      String path,
      FileOptions options,
      boolean parents,
      List<Attribute> attributes)
      implements FileChange {
    public CreateWithAttributes {
      attributes = List.copyOf(attributes);
    }
  }

  /**
   * Creates an empty file or a directory, which must not exist, together with its mode.
   *
   * @param options unused for a directory
   */
  @SentBy(CLIENT)
  record CreateWithMode(
      RequestId request,
      String path,
      boolean directory,
      FileOptions options,
      boolean parents,
      List<Attribute> attributes,
      int mode)
      implements FileChange {
    public CreateWithMode {
      attributes = List.copyOf(attributes);
    }
  }

  /**
   * Creates or replaces a file with its whole content, in one step. A replaced file goes to the
   * trash, and the new one takes as much of its permissions as the user could set.
   *
   * @param contentAttribute one more attribute, which is stored as {@link
   *     FileProperties.Attribute#boundTo} returns it; may be null
   * @param condition what the replaced file must be; null for no condition
   * @param content at most {@link io.oncefs.common.Limits#SMALL_FILE_BYTES_MAX} bytes. It is
   *     refused with {@code LIMIT} if it exceeds the file's chunk size. It is never logged.
   * @param umask the permissions of the group and of others that the file must not have. It needs
   *     feature level 12.
   */
  @SentBy(CLIENT)
  record PutFile(
      RequestId request,
      String path,
      FileOptions options,
      boolean parents,
      List<Attribute> attributes,
      @Nullable Attribute contentAttribute,
      boolean overwrite,
      @Nullable Condition condition,
      Slice content,
      int crc32c,
      int umask)
      implements FileChange {
    public PutFile {
      attributes = List.copyOf(attributes);
    }

    /** Returns this request with other options. */
    public PutFile with(FileOptions newOptions) {
      return new PutFile(
          request,
          path,
          newOptions,
          parents,
          attributes,
          contentAttribute,
          overwrite,
          condition,
          content,
          crc32c,
          umask);
    }

    /** Returns this request as it is logged. */
    public PutFile withoutContent() {
      return new PutFile(
          request,
          path,
          options,
          parents,
          attributes,
          contentAttribute,
          overwrite,
          condition,
          Slice.EMPTY,
          0,
          umask);
    }
  }

  /** Removes some attributes, which need not exist, and then sets others. */
  @SentBy(CLIENT)
  record SetAttributes(RequestId request, String path, List<Attribute> set, List<String> remove)
      implements FileChange {
    public SetAttributes {
      set = List.copyOf(set);
      remove = List.copyOf(remove);
    }
  }

  /**
   * Like {@link SetAttributes}, with a condition and a new modification time in the same step.
   *
   * @param removePrefix the attributes whose names begin with it are removed too; empty for none
   * @param touch whether the modification time becomes the leader's current time
   * @param contentAttribute as in {@link PutFile}; it needs a condition with a length
   * @param condition what must be at the path; null for no condition
   */
  @SentBy(CLIENT)
  record UpdateAttributes(
      RequestId request,
      String path,
      List<Attribute> set,
      List<String> remove,
      String removePrefix,
      boolean touch,
      @Nullable Attribute contentAttribute,
      @Nullable Condition condition)
      implements FileChange {
    public UpdateAttributes {
      set = List.copyOf(set);
      remove = List.copyOf(remove);
    }
  }

  /** Sets the modification time, in milliseconds since the Unix epoch. */
  @SentBy(CLIENT)
  record SetModified(RequestId request, String path, long millis) implements FileChange {}

  /**
   * Changes the replication of a file.
   *
   * @param minimumReplicas 0 for the cluster's default, or the replication if that is smaller
   */
  @SentBy(CLIENT)
  record SetReplication(RequestId request, String path, int replication, int minimumReplicas)
      implements FileChange {}

  /**
   * Sets the retention of a file, or of the files below a directory.
   *
   * @param retention null to inherit it from the parent directory again
   */
  @SentBy(CLIENT)
  record SetRetention(RequestId request, String path, @Nullable Retention retention)
      implements FileChange {}

  /**
   * Sets the storage policy of a file or a directory tree.
   *
   * @param policy null to inherit it
   */
  @SentBy(CLIENT)
  record SetPolicy(RequestId request, String path, FileProperties.@Nullable Policy policy)
      implements FileChange {}

  /**
   * Enables the change feed of a directory tree, changes its limits, or disables it.
   *
   * @param retention how long and how many bytes of events are kept, with 0 for the default size;
   *     null to disable the feed
   */
  @SentBy(CLIENT)
  record SetFeed(RequestId request, String path, @Nullable Retention retention)
      implements FileChange {
    /** Seven days, and at most 256 MiB. */
    public static final Retention DEFAULT_RETENTION = new Retention(7 * 86_400_000L, 256L << 20);
  }

  /**
   * Changes one part of a directory's lock, and leaves the others as they are.
   *
   * @param ageMillis the new minimum age, or for {@link Action#FIX} the one that the lock must
   *     have; otherwise 0
   */
  @SentBy(CLIENT)
  record ChangeLock(RequestId request, String path, Action action, long ageMillis)
      implements FileChange {

    /** The kinds of change. */
    public enum Action {
      /** Sets the minimum age. */
      SET,
      /** Makes the current minimum age permanent. */
      FIX,
      /**
       * Removes a lock that has no hold. A fixed one can be removed only from an empty directory.
       */
      LIFT,
      HOLD,
      RELEASE
    }
  }

  /**
   * Sets the quota of a directory tree.
   *
   * @param quota null to remove it
   */
  @SentBy(CLIENT)
  record SetQuota(RequestId request, String path, @Nullable Quota quota) implements FileChange {}

  /**
   * Changes the owner, the group or the mode.
   *
   * @param owner empty to keep it
   * @param group empty to keep it
   * @param mode {@link #SAME_MODE} to keep it
   */
  @SentBy(CLIENT)
  record SetPermission(RequestId request, String path, String owner, String group, int mode)
      implements FileChange {
    public static final int SAME_MODE = -1;
  }

  /** Like {@link MasterRequest.Delete}, if the path meets the condition. */
  @SentBy(CLIENT)
  record DeleteIf(RequestId request, String path, boolean recursive, Condition condition)
      implements FileChange {}

  /**
   * Replaces the file at the path with {@code source}, if the path exists and meets the condition.
   */
  @SentBy(CLIENT)
  record ReplaceIf(RequestId request, String path, String source, Condition condition)
      implements FileChange {}

  /**
   * What must be at a path for a change to take effect.
   *
   * @param length its length, or {@link #ANY_LENGTH}
   */
  record Condition(FileId file, long length) {
    public static final long ANY_LENGTH = -1;
  }
}
