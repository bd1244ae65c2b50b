package io.oncefs.ops.cli.daemon;

import io.oncefs.chunk.ChunkConfig;
import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShutdownSignal;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.daemon.ChunkStores;
import io.oncefs.ops.daemon.ProcessShares;
import io.oncefs.ops.daemon.RunningChunkserver;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.view.DiskRow;
import io.oncefs.protocol.MasterReply.Identity;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code chunkserver}: runs a chunkserver in the foreground. */
@Command(
    name = "chunkserver",
    description =
        "Runs a chunkserver in the foreground. It runs until it is stopped or the masters reject"
            + " it. Requires oncefs.masters, oncefs.chunkserver.address and"
            + " oncefs.chunkserver.dir or oncefs.chunkserver.dirs.")
public final class ChunkserverCommand implements Callable<Integer> {
  @Mixin private ConfigOptions configuration = new ConfigOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Option(
      names = "--format-empty",
      description =
          "On the first start, when no directory holds data, format them all for the cluster of the"
              + " masters. Use it only where the disks cannot be left unmounted.")
  private boolean formatEmpty;

  @Override
  public Integer call() throws Exception {
    Settings settings = configuration.load(Section.CHUNKSERVER);
    settings.startLogging();
    CountDownLatch cleanedUp = new CountDownLatch(1);
    CompletableFuture<String> rejection = new CompletableFuture<>();
    List<ChunkConfig> disks = settings.disks();
    settings.requireProtection("chunkserver", disks.get(0).node().address());
    ProcessShares.divide(settings.daemon(), disks.size());
    List<String> masters = disks.get(0).node().masters();
    if (formatEmpty) {
      formatEmpty(disks, masters, Credentials.forClient(settings.daemon().tls()));
    }
    AdminGuard guard =
        new AdminGuard(
                settings.adminToken(),
                caller -> masters.stream().anyMatch(each -> Quorum.resolvesTo(each, caller)))
            .answeringTo(settings.adminHosts());
    try (RunningChunkserver server =
        RunningChunkserver.start(
            disks,
            settings.daemon().keys(),
            settings.render(),
            guard,
            new HaltOnFault(),
            rejection::complete)) {
      options.say(
          "chunkserver "
              + server.id()
              + " of cluster "
              + server.clusterId()
              + " on "
              + server.address()
              + (server.authenticator().credentials().connectsWithTls()
                  ? ", https://"
                  : ", http://")
              + server.httpAddress()
              + "/");
      for (DiskRow each : server.disks()) {
        if (!each.failure().isEmpty()) {
          options.say(
              "warning: it runs without the disk " + each.directory() + ": " + each.failure());
        }
      }
      Optional<String> refused = ShutdownSignal.awaitOr(rejection, cleanedUp);
      if (refused.isPresent()) {
        throw new CommandFailure(
            ExitCode.DENIED,
            "the masters refuse this chunkserver: " + refused.get(),
            "check oncefs.masters and oncefs.chunkserver.dir: oncefs config print");
      }
    } finally {
      cleanedUp.countDown();
    }
    return 0;
  }

  private void formatEmpty(List<ChunkConfig> disks, List<String> masters, Credentials credentials)
      throws InterruptedException, CommandFailure {
    // Beside a disk with data, an empty directory may be the mount point of a missing disk.
    if (disks.stream().anyMatch(each -> holdsData(each.directory()))) {
      return;
    }
    ClusterId cluster = clusterOf(masters, credentials);
    for (ChunkConfig each : disks) {
      try {
        ChunkStores.format(each.storeKind(), each.directory(), cluster);
        options.say("formatted " + each.directory() + " for cluster " + cluster);
      } catch (IOException failed) {
        // The other disks can serve without this one.
        options.say("cannot format " + each.directory() + ": " + failed.getMessage());
      }
    }
  }

  private static boolean holdsData(Path directory) {
    try {
      return !DataDirectory.isEmpty(directory);
    } catch (IOException unreadable) {
      return true;
    }
  }

  private ClusterId clusterOf(List<String> masters, Credentials credentials)
      throws InterruptedException, CommandFailure {
    options.say("asking the masters for the cluster id");
    List<ClusterId> found = new ArrayList<>();
    try (MasterProbe probe = new MasterProbe(credentials)) {
      Await.until(
          "a leader among " + String.join(", ", masters),
          Duration.ofMinutes(5),
          () -> {
            for (String each : masters) {
              probe
                  .identify(each)
                  .filter(Identity::leader)
                  .map(Identity::cluster)
                  .ifPresent(found::add);
            }
            return !found.isEmpty();
          });
      return found.get(0);
    } catch (Await.TimedOut timeout) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(timeout.getMessage()),
          "oncefs raft status",
          timeout);
    }
  }
}
