package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.master.MetadataRestore;
import io.oncefs.master.archive.ArchiveHead;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.master.ratis.snapshot.Backup;
import io.oncefs.master.ratis.storage.MasterDirectory;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.NumericIds;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.tier.TierCommand;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.protocol.TierChange;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code metadata}: backs up the masters' metadata, and restores it after the loss of a majority.
 */
@Command(
    name = "metadata",
    description = "Backs up and restores the masters' metadata.",
    subcommands = SalvageReportCommand.class)
public final class MetadataCommand {
  private static final String OLD_SNAPSHOT =
      "could not take a fresh snapshot, using the latest one: ";

  /** Higher than any real chunk id, and far from overflow. */
  private static final long CHUNK_MAX = 1L << 61;

  @Command(
      name = "backup",
      description =
          "Copies a snapshot of a master on this machine. A running master is asked for a fresh"
              + " snapshot first; a stopped one works too. The copy is verified before it gets its"
              + " final name.",
      footer = "oncefs metadata backup --dir /data/oncefs/master-9640 --to /backup")
  int backup(
      @Mixin OutputOptions options,
      @Option(
              names = "--dir",
              required = true,
              paramLabel = "DIR",
              description = "The master's directory.")
          Path directory,
      @Option(
              names = "--to",
              required = true,
              paramLabel = "DIR",
              description = "Destination directory. The backup is named after the snapshot.")
          Path target,
      @Option(
              names = "--self",
              paramLabel = "HOST:PORT",
              description = "The master's address, as listed in oncefs.masters.")
          @Nullable String self,
      @Option(
              names = "--config",
              paramLabel = "FILE",
              description = "The cluster's configuration file.")
          @Nullable Path file)
      throws IOException, CommandFailure, InterruptedException {
    MasterLocation location = MasterLocation.of(directory, file, self, options);
    requestSnapshot(options, location);
    DataDirectory.create(target);
    Path copy =
        Backup.make(
                location.data(),
                target,
                tablesDirectory -> RocksTables.open(tablesDirectory, RocksMemory.small()))
            .directory();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("backup", copy.toString());
    fields.put("cluster", MetadataRestore.clusterIn(copy));
    options.output().print(fields);
    options.say(
        "to restore it: oncefs metadata restore --from "
            + ShellQuote.of(copy)
            + " --dir "
            + ShellQuote.of(location.data())
            + location.moreOptions());
    return ExitCode.OK.number();
  }

  /**
   * Requests a fresh snapshot, because an old one of a running master could be mistaken for its
   * current state.
   */
  private static void requestSnapshot(OutputOptions options, MasterLocation location)
      throws IOException, CommandFailure, InterruptedException {
    if (isOtherClusterAtAddress(location)) {
      options.say(OLD_SNAPSHOT + location.master() + " is a master of another cluster");
      return;
    }
    String token = ConfigOptions.of(location.configuration(), Section.SHARED).adminToken();
    long index;
    try {
      index =
          new QuorumChanges(
                  new Masters(location.quorum().masterList(), location.credentials()), token)
              .snapshot(location.master());
    } catch (CommandFailure failure) {
      if (!QuorumChanges.wasUnreachable(failure)) {
        throw failure;
      }
      options.say(OLD_SNAPSHOT + failure.getMessage());
      return;
    }
    if (index < 0) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          location.master() + " cannot take a snapshot until it has caught up with the log",
          "repeat this command in a moment; if there is no leader, stop this master first");
    }
  }

  private static boolean isOtherClusterAtAddress(MasterLocation location)
      throws InterruptedException {
    try (MasterProbe probe = new MasterProbe(location.credentials())) {
      return probe
          .identify(location.master())
          .filter(identity -> !identity.cluster().equals(location.quorum().cluster()))
          .isPresent();
    }
  }

  @Command(
      name = "restore",
      description =
          "Recovers from the permanent loss of a majority of the masters. It creates a new"
              + " one-master quorum from a surviving master's directory, a backup or an archive."
              + " Add the other masters with replace-master. Changes that only the lost masters had"
              + " are lost. All former masters must be stopped. Without --yes, it only says what it"
              + " would do.",
      footer = "oncefs metadata restore --dir /data/oncefs/master-9640 --from s3://backups/oncefs")
  int restore(
      @Mixin OutputOptions options,
      @Option(
              names = "--dir",
              required = true,
              paramLabel = "DIR",
              description = "The directory of the new quorum's first master.")
          Path directory,
      @Option(
              names = "--from",
              paramLabel = "SOURCE",
              description =
                  "A master's directory, a backup, or the directory or s3:// URL of an archive."
                      + " Default: the contents of --dir.")
          @Nullable String from,
      @Option(
              names = "--last-good-entry",
              paramLabel = "INDEX",
              description =
                  "Restore an archive although it has a damaged or missing object. The command"
                      + " names the index.")
          @Nullable Long lastGoodEntry,
      @Option(
              names = "--beyond-chunk",
              converter = NumericIds.OfChunk.class,
              paramLabel = "NUMBER",
              description =
                  "Give new chunks higher ids than NUMBER. Use the id that a refused chunkserver"
                      + " reported.")
          long beyondChunk,
      @Option(
              names = "--self",
              paramLabel = "HOST:PORT",
              description = "The master's address, as listed in oncefs.masters.")
          @Nullable String self,
      @Option(
              names = "--config",
              paramLabel = "FILE",
              description = "The cluster's configuration file.")
          @Nullable Path file,
      @Option(
              names = "--replaces-original",
              description =
                  "Declare that the original cluster is gone for good, as `metadata confirm` does."
                      + " Never use it for a rehearsal.")
          boolean replacesOriginal,
      @Option(
              names = "--check",
              description =
                  "Only read and verify the archive, which is safe while the cluster runs. Exits"
                      + " with 10 if an object is damaged or missing.")
          boolean check,
      @Mixin ArchiveOptions archives,
      @Option(names = "--yes", description = "Confirm the restore.") boolean yes)
      throws Exception {
    RangeCheck.check("--beyond-chunk", beyondChunk, 0, CHUNK_MAX);
    Function<MasterLocation, MetadataRestore> restoreAt =
        location ->
            new MetadataRestore(
                location.quorum().cluster(),
                MasterPorts.raft(location.master()),
                beyondChunk,
                replacesOriginal,
                new RealHost(new HaltOnFault()));
    Path configuration = MasterLocation.configurationOf(directory, file);
    try (ArchiveSource archive =
        from == null ? null : archives.open(from, configuration, options)) {
      if (archive != null) {
        if (check) {
          return archive.check().number();
        } else if (!yes) {
          throw archive.preview();
        }
        Path draft =
            Files.exists(configuration)
                ? null
                : archives.draftConfiguration(configuration, archive);
        try {
          MasterLocation location =
              MasterLocation.of(directory, draft == null ? file : draft, self, options);
          Source source =
              scratch ->
                  restoreAt
                      .apply(location)
                      .restore(
                          archive.store(), scratch, read -> archive.approve(read, lastGoodEntry));
          return HomeLock.withLock(
              location.home(),
              () ->
                  restore(
                      options,
                      location,
                      configuration,
                      archive.store().location(),
                      replacesOriginal,
                      source));
        } finally {
          if (draft != null) {
            Files.deleteIfExists(draft);
          }
        }
      }
    }
    MasterLocation location = MasterLocation.of(directory, file, self, options);
    Path source = from == null ? location.data() : Path.of(from).toAbsolutePath().normalize();
    if (check || lastGoodEntry != null) {
      throw new CommandFailure(ExitCode.NOT_FOUND, source + " has no archive of this cluster");
    }
    if (!yes) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this would create a new quorum from "
              + source
              + (from == null || MetadataRestore.isSource(source)
                  ? ""
                  : ", which is not a master's directory, a backup or an archive of this cluster")
              + ", and lose any changes that only other masters had; nothing was done",
          "repeat this command with --yes");
    }
    return HomeLock.withLock(
        location.home(),
        () ->
            restore(
                options,
                location,
                configuration,
                source.toString(),
                replacesOriginal,
                scratch -> restoreAt.apply(location).restore(source, scratch)));
  }

  /** Makes the new master's directory at a scratch path. */
  private interface Source {
    MetadataRestore.Restored restoreTo(Path scratch) throws IOException, CommandFailure;
  }

  /**
   * @param found its configuration may be a draft, which becomes {@code configuration} once the
   *     source has been read
   */
  private static int restore(
      OutputOptions options,
      MasterLocation found,
      Path configuration,
      String sourceName,
      boolean replacesOriginal,
      Source source)
      throws IOException, CommandFailure, InterruptedException {
    MasterLocation location =
        new MasterLocation(found.data(), found.master(), configuration, found.quorum(), options);
    boolean drafted = !found.equals(location);
    Credentials credentials =
        drafted
            ? ConfigOptions.of(found.configuration(), Section.MASTER).credentials()
            : location.credentials();
    requireNoOtherMaster(location, credentials);
    location.requireStopped();
    // Restores into a scratch directory, so that a bad source leaves the current data untouched.
    Path scratch = MasterDirectory.scratch(location.data(), "restored");
    DurableFiles.deleteTree(scratch);
    MetadataRestore.Restored restored = source.restoreTo(scratch);
    if (drafted && restored.secure() && !credentials.isEnabled()) {
      DurableFiles.deleteTree(scratch);
      throw new CommandFailure(
          ExitCode.USAGE,
          "the cluster has used TLS, and without it everybody could read and change all files;"
              + " nothing was done",
          "put its certificates into "
              + ShellQuote.of(ClusterFile.tlsBeside(configuration))
              + ", or repair that link, and repeat this command");
    } else if (drafted) {
      DurableFiles.publish(found.configuration(), configuration);
      options.say(
          "wrote "
              + configuration
              + "; add any other settings that the cluster had, and copy it to the other masters");
    }
    Path quarantined = location.quarantine();
    MasterDirectory.install(scratch, location.data());
    String restoredFrom =
        sourceName.equals(location.data().toString()) && quarantined != null
            ? quarantined.toString()
            : sourceName;
    location.start();
    report(options, location, restoredFrom, restored);
    if (!replacesOriginal) {
      options.say(
          "if the cluster has a tier or an archive, nothing is stored or deleted there until you"
              + " declare that this cluster replaces the original; never do that for a rehearsal;"
              + " otherwise start every chunkserver, and then run:");
      options.say(
          "  oncefs metadata confirm --yes --config " + ShellQuote.of(location.configuration()));
    }
    return ExitCode.OK.number();
  }

  @Command(
      name = "confirm",
      description =
          "Declares that a restored cluster replaces the original, which must never run again. Only"
              + " then does it change its archive and the buckets of its tiers. Never confirm a"
              + " rehearsal, because it would delete objects that the original needs.")
  int confirm(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Option(
              names = "--discard-lost",
              description =
                  "Also delete the replicas, fragments and objects of the chunks that were opened"
                      + " after the backup and are not salvaged yet. They may hold the only copy of"
                      + " acknowledged appends.")
          boolean discardLost,
      @Option(
              names = "--accept-unencrypted",
              description =
                  "Also use the unencrypted objects that were uploaded after the backup, although"
                      + " their policy has a key. Anyone who can write to the bucket could have"
                      + " made them.")
          boolean acceptUnencrypted,
      @Option(names = "--yes", description = "Confirm that the original is gone for good.")
          boolean yes)
      throws CommandFailure, InterruptedException {
    if (!yes) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this would let the cluster delete objects that the original cluster needs if it still"
              + " runs"
              + (discardLost ? ", and delete the chunks that the backup lacks" : "")
              + "; nothing was done",
          "repeat this command with --yes");
    }
    TierCommand.change(
        cluster, request -> new TierChange.ConfirmRestore(request, discardLost, acceptUnencrypted));
    options.confirm("the cluster replaces the original", Map.of("discardLost", discardLost));
    return ExitCode.OK.number();
  }

  @Command(
      name = "archive-key",
      description =
          "Makes the key that encrypts the archive, or adds a version to it. Copy its file to every"
              + " master, and keep a copy elsewhere: the archive cannot be read without it.",
      footer = "oncefs metadata archive-key --config /data/oncefs/oncefs.conf")
  int archiveKey(
      @Mixin ConfigOptions configuration,
      @Mixin OutputOptions options,
      @Option(
              names = "--rotate",
              description =
                  "Add a version to an existing key. New objects use it, and older ones still need"
                      + " theirs.")
          boolean rotate)
      throws IOException, CommandFailure {
    Settings settings = configuration.load(Section.MASTER);
    ArchiveConfig archive = settings.daemon().archive();
    if (archive.keyFile().isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "there is no place for the key",
          "name the cluster's file with --config, or set oncefs.master.archive-key-file");
    } else if (rotate != (archive.keyVersion() > 0)) {
      throw rotate
          ? new CommandFailure(
              ExitCode.NOT_FOUND,
              archive.keyFile() + " has no key to rotate",
              "repeat this command without --rotate")
          : new CommandFailure(
              ExitCode.EXISTS,
              archive.keyFile() + " already has the key",
              "to add a version, repeat this command with --rotate");
    }
    Optional<Path> file = settings.daemon().clusterFile().filter(Files::isRegularFile);
    if (file.isPresent() && !archive.location().isEmpty()) {
      requireNoOtherKey(archive, ClusterFile.read(file.get()).cluster(), options);
    }
    int version = archive.addKeyVersion();
    options.confirm(
        "added version "
            + version
            + " to "
            + archive.keyFile()
            + "; copy that file to every master, and keep a copy outside the cluster",
        Map.of("file", archive.keyFile(), "version", version));
    return ExitCode.OK.number();
  }

  /**
   * Fails if the archive needs a secret that the key file lacks, because the new version could get
   * the same number.
   */
  private static void requireNoOtherKey(
      ArchiveConfig archive, ClusterId cluster, OutputOptions options) throws CommandFailure {
    try (ArchiveStore store = archive.open(cluster)) {
      var _ = ArchiveHead.read(store);
    } catch (ArchiveStore.Locked locked) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "the archive in "
              + archive.location()
              + " already has a key that "
              + archive.keyFile()
              + " lacks; nothing was done",
          "copy that file from another master or from your saved copy; if the key is lost for good,"
              + " move archive-"
              + cluster
              + " out of the archive first",
          locked);
    } catch (IOException unreachable) {
      options.say(
          "warning: cannot check whether the archive already has a key: "
              + unreachable.getMessage());
    }
  }

  /**
   * Fails if another master is running. Even a follower could later lead the old quorum alongside
   * the new one.
   */
  private static void requireNoOtherMaster(MasterLocation location, Credentials credentials)
      throws CommandFailure, InterruptedException {
    Map<String, JsonNode> running = KnownQuorums.running(location.quorum().masters(), credentials);
    if (running.values().stream().anyMatch(each -> each.path("leaderReady").asBoolean())) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "the masters have a leader, so the majority is not lost; a rehearsal needs its own"
              + " oncefs.masters",
          "oncefs replace-master --dir " + ShellQuote.of(location.data()) + location.moreOptions());
    }
    for (String each : running.keySet()) {
      if (!each.equals(location.master())) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "the master at "
                + each
                + " is running: it could lead the old quorum alongside the new one",
            "if the majority is permanently lost, stop it on its host: oncefs stop --dir "
                + ShellQuote.of(location.home().directory())
                + " "
                + Bootstrap.name(each)
                + "; then repeat this command");
      }
    }
  }

  private static void report(
      OutputOptions options,
      MasterLocation location,
      String restoredFrom,
      MetadataRestore.Restored restored) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("master", restored.identity().node().value());
    fields.put("group", restored.identity().group().toString());
    fields.put("from", restoredFrom);
    fields.put("term", restored.position().term());
    fields.put("index", restored.position().index());
    fields.put("replayed", restored.replayed());
    options.output().print(fields);
    options.say(
        "restored up to entry "
            + restored.position().index()
            + " of the masters' log. Any later changes, such as renames, deletions and"
            + " transactions, are lost. Later appends are salvaged from the chunkservers"
            + ", and files cannot be appended to until all of those have reported.");
    options.say(
        "permissions, tokens and access keys are as they were at that entry, so repeat every later"
            + " revocation, chmod and chown; `oncefs token ls` and `oncefs access-key ls` show what"
            + " is valid now");
    options.say(
        restored.locks().isEmpty()
            ? "the restored state has no locks; set any later ones again at once"
            : "the restored state has only these locks; set any later ones again at once:");
    restored
        .locks()
        .forEach(each -> options.say("  " + each.path() + ": " + each.lock().describe()));
    options.say(
        "retention waits until the restore is confirmed; outside locked trees, it waits for at"
            + " most a day");
    options.say("to see what is salvaged:");
    options.say("  oncefs metadata report --config " + ShellQuote.of(location.configuration()));
    if (location.quorum().masters().size() > 1) {
      options.say("next, on the host of each other master, which must be stopped:");
    }
    for (String each : location.quorum().masters()) {
      if (!each.equals(location.master())) {
        String name = Bootstrap.name(each);
        String directory = ShellQuote.of(location.home().data(name));
        options.say("  oncefs replace-master --dir " + directory + location.configOption());
      }
    }
  }
}
