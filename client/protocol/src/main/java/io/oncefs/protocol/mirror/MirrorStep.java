package io.oncefs.protocol.mirror;

import io.oncefs.common.FileId;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a {@link io.oncefs.protocol.MirrorChange}. A file is named by the id of its source.
 * Paths are relative to the mirror's directory: empty for that directory, and otherwise beginning
 * with a slash. A step for a file that has no copy does nothing.
 */
public sealed interface MirrorStep
    permits SwitchStep,
        MirrorStep.RecordDetails,
        MirrorStep.Attach,
        MirrorStep.Heartbeat,
        MirrorStep.Report,
        MirrorStep.Progress,
        MirrorStep.Activate,
        MirrorStep.Cut,
        MirrorStep.Trim,
        MirrorStep.Inherit,
        MirrorStep.Reuse,
        MirrorStep.Postpone,
        MirrorStep.Release,
        MirrorStep.Settle,
        MirrorStep.PlaceFile,
        MirrorStep.PlaceDirectory,
        MirrorStep.RemoveFile,
        MirrorStep.RemoveDirectory,
        MirrorStep.ClearStaging,
        MirrorStep.Begin,
        MirrorStep.SetNames,
        MirrorStep.ForgetNames,
        MirrorStep.SetRules,
        MirrorStep.SetLock,
        MirrorStep.Promote {
  /** Returns whether only the mirror's current session may take this step. */
  default boolean needsSession() {
    return !(this instanceof RecordDetails
        || this instanceof Attach
        || this instanceof Report
        || this instanceof SetLock
        || this instanceof SetRules
        || this instanceof Promote);
  }

  /**
   * On the source cluster, enables the directory's feed and makes it record what a mirror needs.
   */
  record RecordDetails() implements MirrorStep {}

  /**
   * Makes the change's session the current one, which fences all others. Creates the mirror if the
   * directory is missing or empty.
   *
   * @param holder identifies the process. Another one can attach only after the holder has been
   *     silent.
   * @param source the mirrored directory's path on the source cluster
   * @param start where a new mirror begins in the source's feed
   * @param failback whether the session may lower the sequences that names had before the mirror
   * @param cluster null only in entries that were logged by version 0.2.0, or below feature level 9
   */
  record Attach(
      long holder,
      String source,
      FeedPosition start,
      boolean failback,
      @Nullable SourceCluster cluster)
      implements MirrorStep {}

  /**
   * Renews the holder's lease.
   *
   * @param lagMillis the target has everything that the source had this long ago; -1 if unknown
   * @param problem why some files cannot be copied; empty if all can
   */
  record Heartbeat(long lagMillis, String problem) implements MirrorStep {}

  /** Records why the mirror cannot continue, until its next heartbeat. */
  record Report(String problem) implements MirrorStep {}

  /**
   * Records that the source's events before this position are applied.
   *
   * @param listing whether something that was in the tree at this position is not copied completely
   */
  record Progress(FeedPosition position, boolean listing) implements MirrorStep {}

  /**
   * Lets a copy grow until it is settled.
   *
   * @param options with which a missing copy is created in the staging directory; null to create
   *     none
   * @param copyOf what the source is itself a copy of; null if that is not known
   */
  record Activate(FileId source, @Nullable FileOptions options, EntryState.@Nullable CopyOf copyOf)
      implements MirrorStep {}

  /**
   * Follows the source's truncations up to this number, which have left {@code length} bytes
   * unchanged.
   */
  record Cut(FileId source, long truncations, long length) implements MirrorStep {}

  /**
   * Raises a copy's first readable offset, even beyond its end.
   *
   * @param skippedBytes how many bytes the source dropped before they could be copied
   */
  record Trim(FileId source, long offset, long skippedBytes) implements MirrorStep {}

  /**
   * Gives a copy the truncations and revisions of its source, so that stored offsets and ETags are
   * valid on both sites. It must precede the bytes of each new revision.
   */
  record Inherit(FileId source, List<Truncation> truncations, Revisions revisions)
      implements MirrorStep {
    public Inherit {
      truncations = List.copyOf(truncations);
    }

    /** A truncation with its number, counted from 1, and the length that it has left. */
    public record Truncation(long number, long length) {}
  }

  /**
   * In a reversed mirror, extends a copy by the bytes that the old tree's file shares with the
   * source.
   *
   * @param length a length that the source had with the inherited revisions
   */
  record Reuse(FileId source, long length) implements MirrorStep {}

  /**
   * Marks a copy as late: the mirror continues without it, and is incomplete meanwhile. A late copy
   * that is to get a new path waits in the staging directory.
   */
  record Postpone(FileId source) implements MirrorStep {}

  /**
   * Ends the postponement of a copy that has caught up, and moves it to the path that it waits for.
   */
  record Release(FileId source) implements MirrorStep {}

  /**
   * Seals a copy that has all the bytes and writers of a source without an open tail.
   *
   * @param lastChunk the id of the source's last chunk; 0 if it has none
   * @param modifiedMillis -1 to keep the copy's own time
   */
  record Settle(FileId source, long lastChunk, boolean finished, long modifiedMillis)
      implements MirrorStep {}

  /**
   * Moves a copy to its path, and sets its properties.
   *
   * @param incomplete whether it may lack parts of transactions. Unless it was readable before, it
   *     then stays unreadable until a {@link Progress} ends the listing.
   */
  record PlaceFile(FileId source, String path, EntryState state, boolean incomplete)
      implements MirrorStep {}

  /**
   * Creates or moves a directory, and sets its properties.
   *
   * @param from its previous path; empty if it was not renamed
   * @param incomplete whether it may lack entries, with the same effect as for a file
   */
  record PlaceDirectory(String path, String from, EntryState state, boolean incomplete)
      implements MirrorStep {}

  /** Moves a copy to the trash. */
  record RemoveFile(FileId source) implements MirrorStep {}

  /** Moves a directory to the trash. */
  record RemoveDirectory(String path) implements MirrorStep {}

  /** Deletes the copies that an earlier session left in the staging directory. */
  record ClearStaging() implements MirrorStep {}

  /**
   * Begins the only transaction that may append to the copies. Its commit also records the names
   * and the progress. The answer is that transaction.
   */
  record Begin(List<NamedCommit> names, Progress progress) implements MirrorStep {
    public Begin {
      names = List.copyOf(names);
    }
  }

  /** Records the last committed sequences of transaction names. */
  record SetNames(List<NamedCommit> names) implements MirrorStep {
    public SetNames {
      names = List.copyOf(names);
    }
  }

  /**
   * In a failback, discards what only this cluster knows about transactions in the tree that was
   * the source before: its undecided transactions, and the last commits of these names.
   *
   * @param feed identifies that tree by its feed, which the earlier mirror has read
   * @param names those that the present source does not have
   */
  record ForgetNames(FeedPosition feed, List<String> names) implements MirrorStep {
    public ForgetNames {
      names = List.copyOf(names);
    }
  }

  /**
   * Sets one kind of the S3 gateway's rules for a bucket in the tree. See {@link BucketRuleFiles}.
   *
   * @param permissions those of each component of the rules' path on the source
   * @param attributes empty to remove the rules
   */
  record SetRules(
      String bucket,
      boolean secure,
      String kind,
      List<Permission> permissions,
      List<Attribute> attributes)
      implements MirrorStep {
    public SetRules {
      permissions = List.copyOf(permissions);
      attributes = List.copyOf(attributes);
    }
  }

  /**
   * Gives a directory the lock of its source, unless the copy lacks that directory. The change's
   * session must be the current one or, from a switchover, the mirror's id.
   *
   * @param path relative to the mirror's directory
   */
  record SetLock(String path, TreeLock lock) implements MirrorStep {}

  /**
   * Ends the mirror for good, and makes its tree writable. A switchover sends the mirror's id as
   * the session, and anybody else sends 0.
   *
   * @param force whether to do so although the first copy is incomplete
   */
  record Promote(boolean force) implements MirrorStep {}
}
