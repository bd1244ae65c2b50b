package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.DataDirectory;
import io.oncefs.master.MetadataRestore;
import io.oncefs.master.ratis.snapshot.Backup;
import io.oncefs.master.ratis.storage.MasterDirectory;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code metadata}: copies of what the masters know, and the way back when most are lost. */
@Command(
    name = "metadata",
    mixinStandardHelpOptions = true,
    description = "Backs up and restores the masters' metadata.")
public final class MetadataCommand {
  private static final String OLD_SNAPSHOT =
      "could not take a fresh snapshot, using the latest one: ";

  /** Beyond any that masters have given, and far from where numbers end. */
  private static final long CHUNK_MAX = 1L << 61;

  @Command(
      name = "backup",
      mixinStandardHelpOptions = true,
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
    MasterLocation place = MasterLocation.of(directory, file, self, options);
    askForSnapshot(options, place);
    DataDirectory.create(target);
    Path copy =
        Backup.make(place.data(), target, below -> RocksTables.open(below, RocksMemory.small()))
            .directory();
    Map<String, Object> parts = new LinkedHashMap<>();
    parts.put("backup", copy.toString());
    parts.put("cluster", MetadataRestore.clusterIn(copy));
    options.output().print(parts);
    options.say(
        "to restore it: oncefs metadata restore --from "
            + ShellQuote.of(copy)
            + " --dir "
            + ShellQuote.of(place.data())
            + place.moreOptions());
    return ExitCode.OK.number();
  }

  /** The old snapshot of a master that runs would be taken for what it knows now. */
  private static void askForSnapshot(OutputOptions options, MasterLocation place)
      throws IOException, CommandFailure, InterruptedException {
    if (isTakenByAnother(place)) {
      options.say(OLD_SNAPSHOT + place.master() + " is a master of another cluster");
      return;
    }
    String token = ConfigOptions.of(place.configuration(), Section.SHARED).adminToken();
    long index;
    try {
      index = new QuorumChanges(new Masters(place.quorum().line()), token).snapshot(place.master());
    } catch (CommandFailure failure) {
      if (!QuorumChanges.wasSilent(failure)) {
        throw failure;
      }
      options.say(OLD_SNAPSHOT + failure.getMessage());
      return;
    }
    if (index < 0) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          place.master() + " cannot take a snapshot until it has caught up with the log",
          "repeat this command in a moment; if there is no leader, stop this master first");
    }
  }

  private static boolean isTakenByAnother(MasterLocation place) throws InterruptedException {
    try (MasterProbe ask = new MasterProbe()) {
      return ask.identify(place.master())
          .filter(there -> !there.cluster().equals(place.quorum().cluster()))
          .isPresent();
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description =
          "Recovers from the permanent loss of a majority of the masters. It creates a new"
              + " one-master quorum from a surviving master's directory or from a backup. Add the"
              + " other masters with replace-master. Changes that only the lost masters had are"
              + " lost. All former masters must be stopped.")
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
              paramLabel = "DIR",
              description =
                  "A master's directory or a backup to restore from. Default: the contents of"
                      + " --dir.")
          @Nullable Path from,
      @Option(
              names = "--beyond-chunk",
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
      @Option(names = "--yes", description = "Confirm the restore.") boolean yes)
      throws Exception {
    RangeCheck.check("--beyond-chunk", beyondChunk, 0, CHUNK_MAX);
    MasterLocation place = MasterLocation.of(directory, file, self, options);
    Path source = from == null ? place.data() : from.toAbsolutePath().normalize();
    if (!yes) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this would create a new quorum from "
              + source
              + ", and lose any changes that only other masters had; nothing was done",
          "repeat this command with --yes");
    }
    return HomeLock.in(place.home(), () -> restore(options, place, source, beyondChunk));
  }

  private static int restore(
      OutputOptions options, MasterLocation place, Path source, long beyondChunk)
      throws IOException, CommandFailure, InterruptedException {
    refuseIfOneRuns(place);
    place.requireStopped();
    // Only when all is made: what stands there now stays as it is if the source is no good.
    Path made = MasterDirectory.scratch(place.data(), "restored");
    DurableFiles.deleteTree(made);
    MetadataRestore.Restored restored =
        new MetadataRestore(
                place.quorum().cluster(),
                MasterPorts.raft(place.master()),
                beyondChunk,
                new RealHost(new HaltOnFault()))
            .restore(source, made);
    Path quarantined = place.quarantine();
    MasterDirectory.install(made, place.data());
    Path left = source.equals(place.data()) && quarantined != null ? quarantined : source;
    place.start();
    report(options, place, left, restored);
    return ExitCode.OK.number();
  }

  /** One that does not lead now does so when another one is back: beside the new quorum. */
  private static void refuseIfOneRuns(MasterLocation place)
      throws CommandFailure, InterruptedException {
    Map<String, JsonNode> running = KnownQuorums.running(place.quorum().masters());
    if (running.values().stream().anyMatch(each -> each.path("leaderReady").asBoolean())) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "the masters have a leader, so the majority is not lost",
          "oncefs replace-master --dir " + ShellQuote.of(place.data()) + place.moreOptions());
    }
    for (String each : running.keySet()) {
      if (!each.equals(place.master())) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "the master at "
                + each
                + " is running: it could lead the old quorum alongside the new one",
            "if the majority is permanently lost, stop it on its host: oncefs stop --dir "
                + ShellQuote.of(place.home().directory())
                + " "
                + Bootstrap.name(each)
                + "; then repeat this command");
      }
    }
  }

  private static void report(
      OutputOptions options, MasterLocation place, Path left, MetadataRestore.Restored restored) {
    Map<String, Object> parts = new LinkedHashMap<>();
    parts.put("master", restored.identity().node().value());
    parts.put("group", restored.identity().group().toString());
    parts.put("from", left.toString());
    parts.put("term", restored.position().term());
    parts.put("index", restored.position().index());
    parts.put("replayed", restored.replayed());
    options.output().print(parts);
    options.say(
        "restored up to entry "
            + restored.position().index()
            + " of the masters' log. Later changes are missing: files created, renamed or deleted,"
            + " and appends to chunks opened since then. Their bytes are still on the chunkservers,"
            + " which keep chunks that belong to no file.");
    options.say("next, on the host of each other master, which must be stopped:");
    for (String each : place.quorum().masters()) {
      if (!each.equals(place.master())) {
        String name = Bootstrap.name(each);
        String directory = ShellQuote.of(place.home().data(name));
        options.say("  oncefs replace-master --dir " + directory + place.configOption());
      }
    }
  }
}
