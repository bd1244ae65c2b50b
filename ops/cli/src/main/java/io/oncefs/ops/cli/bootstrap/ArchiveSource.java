package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Printable;
import io.oncefs.master.archive.ArchiveReader;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The archive that {@code metadata restore} reads, and what the operator is told about it. */
final class ArchiveSource implements AutoCloseable {
  private final ArchiveStore store;
  private final OutputOptions options;

  private ArchiveSource(ArchiveStore store, OutputOptions options) {
    this.store = store;
    this.options = options;
  }

  /** Returns null unless {@code from} is a URL, or a directory with the cluster's archive. */
  static @Nullable ArchiveSource of(String from, MasterLocation location) throws CommandFailure {
    ClusterId cluster = location.quorum().cluster();
    boolean url = ArchiveConfig.isUrl(from);
    Path root =
        url ? null : ArchiveConfig.rootOf(Path.of(from).toAbsolutePath().normalize(), cluster);
    if (!url && root == null) {
      return null;
    }
    ArchiveConfig configured =
        ConfigOptions.of(location.configuration(), Section.MASTER).daemon().archive();
    try {
      return new ArchiveSource(
          configured
              .at(root == null ? from : root.toString())
              .openForRestore(cluster, location.options()::say),
          location.options());
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(ExitCode.USAGE, "--from: " + invalid.getMessage(), null, invalid);
    }
  }

  ArchiveStore store() {
    return store;
  }

  /** Reads and verifies every object that a restore needs. */
  ExitCode check() throws IOException {
    ArchiveReader.Result read = ArchiveReader.read(store, ArchiveReader.Target.NONE);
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
