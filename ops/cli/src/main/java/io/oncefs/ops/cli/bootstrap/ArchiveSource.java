package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Printable;
import io.oncefs.master.archive.ArchiveHead;
import io.oncefs.master.archive.ArchiveReader;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The archive that {@code metadata restore} reads, and what the operator is told about it. */
final class ArchiveSource implements AutoCloseable {
  private final ArchiveStore store;
  private final ClusterId cluster;
  private final OutputOptions options;

  ArchiveSource(ArchiveConfig archive, ClusterId cluster, OutputOptions options) {
    this.store = archive.openForRestore(cluster, options::say);
    this.cluster = cluster;
    this.options = options;
  }

  /** Returns the only cluster whose archive the key opens. */
  static ClusterId findCluster(ArchiveConfig archive, OutputOptions options)
      throws IOException, CommandFailure {
    List<ClusterId> readable = new ArrayList<>();
    for (ClusterId each : archive.clusters(options::say)) {
      try (ArchiveStore store = archive.openForRestore(each, options::say)) {
        ArchiveHead head = ArchiveHead.read(store);
        if (head != null) {
          options.say(
              "cluster "
                  + each
                  + " has stored entry "
                  + head.index()
                  + " at "
                  + Instant.ofEpochMilli(head.wallMillis()));
          readable.add(each);
        }
      } catch (ArchiveStore.Locked locked) {
        options.say("cluster " + each + ": " + Printable.of(String.valueOf(locked.getMessage())));
      }
    }
    if (readable.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          archive.location() + " has no archive that " + archive.keyFile() + " opens",
          "put the newest copy of the key there; an older copy may restore an earlier state, if you"
              + " name the cluster with --cluster-id");
    } else if (readable.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the key opens the archives of " + readable.size() + " clusters; nothing was done",
          "choose one with --cluster-id; each chunkserver shows its cluster at /version");
    }
    return readable.get(0);
  }

  ClusterId cluster() {
    return cluster;
  }

  ArchiveStore store() {
    return store;
  }

  /** Reads and verifies every object that a restore needs. */
  ExitCode check() throws IOException {
    ArchiveReader.Result read = ArchiveReader.read(store, ArchiveReader.Target.NONE);
    store.inspect().forEach(each -> options.say("warning: " + each));
    describe(read);
    return read.complete() && read.problems().isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
  }

  /**
   * Reads and verifies the whole archive, and returns the failure that asks for the confirmation.
   */
  CommandFailure preview() throws IOException {
    ArchiveReader.Result read = ArchiveReader.read(store, ArchiveReader.Target.NONE);
    describe(read);
    return new CommandFailure(
        ExitCode.USAGE,
        "this would create a new quorum from that state, and lose later changes; nothing was done",
        "stop all masters, and repeat this command with "
            + (read.complete() ? "--yes" : acceptance(read)));
  }

  /**
   * Refuses an archive that lacks entries, unless the operator has accepted its last good one.
   *
   * @param lastGoodEntry null if none was given
   */
  void approve(ArchiveReader.Result read, @Nullable Long lastGoodEntry) throws CommandFailure {
    describe(read);
    if (lastGoodEntry != null && lastGoodEntry != read.position().index()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the last good entry is "
              + read.position().index()
              + ", and no other can be restored; nothing was done",
          "repeat this command with " + acceptance(read));
    } else if (lastGoodEntry == null && !read.complete()) {
      throw new CommandFailure(
          ExitCode.UNHEALTHY,
          "the archive cannot be read to its end; nothing was done",
          "put the objects back if you can; otherwise repeat this command with "
              + acceptance(read));
    }
  }

  private static String acceptance(ArchiveReader.Result read) {
    return "--yes --last-good-entry " + read.position().index();
  }

  private void describe(ArchiveReader.Result read) {
    read.problems().forEach(each -> options.say("warning: " + Printable.of(each)));
    options.say(
        "the archive in "
            + store.location()
            + " has a snapshot of entry "
            + read.snapshotIndex()
            + " and the log up to entry "
            + read.position().index()
            + ", which was stored at "
            + Instant.ofEpochMilli(read.wallMillis())
            + (read.complete() ? "" : "; its later entries cannot be reached"));
  }

  @Override
  public void close() {
    store.close();
  }
}
