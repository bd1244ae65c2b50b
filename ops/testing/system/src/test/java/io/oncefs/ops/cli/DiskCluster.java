package io.oncefs.ops.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.oncefs.chunk.StoreKind;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.ops.daemon.ChunkStores;
import io.oncefs.ops.daemon.RunningChunkserver;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.ops.keys.KeySettings;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/** Three masters, and three chunkservers of three disks each, in this process. */
public final class DiskCluster implements AutoCloseable {
  private final DeploymentHome home;
  private final LocalCluster masters;
  private final List<Config> configs = new ArrayList<>();
  private final List<RunningChunkserver> chunkservers = new ArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();

  public DiskCluster(Path directory) throws Exception {
    home = new DeploymentHome(directory);
    masters =
        TestCluster.start(
            home,
            3,
            0,
            Map.of(
                "oncefs.master.lease", "4s",
                "oncefs.master.repair-after", "4s",
                "oncefs.master.defaults.chunk-size", "64KiB"));
    for (int server = 0; server < 3; server++) {
      List<String> directories = new ArrayList<>();
      for (int disk = 0; disk < 3; disk++) {
        Files.createDirectories(disk(server, disk));
        ChunkStores.format(
            StoreKind.ROCKSDB,
            disk(server, disk),
            ClusterFile.read(home.configuration()).cluster());
        directories.add(disk(server, disk).toString());
      }
      configs.add(
          ConfigFactory.parseMap(
                  Map.of(
                      "oncefs.masters",
                      masters.masters(),
                      "oncefs.chunkserver.address",
                      "127.0.0.1:" + new Ports().freeRange(9),
                      "oncefs.chunkserver.dirs",
                      String.join(",", directories),
                      "oncefs.chunkserver.memory",
                      "48MiB",
                      "oncefs.chunkserver.reserve",
                      "4MiB"))
              .withFallback(ConfigFactory.defaultReference()));
      chunkservers.add(start(server));
    }
    succeed("cluster", "health");
  }

  private RunningChunkserver start(int server) throws IOException {
    RunningChunkserver started =
        RunningChunkserver.start(
            new DaemonSettings(configs.get(server)).disks(),
            KeySettings.NONE,
            "",
            new AdminGuard("", caller -> false),
            (what, cause) -> faults.add(what),
            faults::add);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> started.readiness().stream().allMatch(ReadinessCheck::holds));
    return started;
  }

  public void restart(int server) throws IOException {
    chunkservers.get(server).close();
    chunkservers.set(server, start(server));
  }

  /** Takes a disk out of the list for the next start, which moves the later ones to other ports. */
  public void unlist(int server, int disk) {
    String key = "oncefs.chunkserver.dirs";
    String rest = configs.get(server).getString(key).replace(disk(server, disk).toString(), "");
    configs.set(server, configs.get(server).withValue(key, ConfigValueFactory.fromAnyRef(rest)));
  }

  public Path disk(int server, int disk) {
    return home.data("server " + server).resolve("disk" + disk);
  }

  /** Makes the directory vanish under its running server, as a pulled disk does. */
  public void pull(int server, int disk) throws IOException {
    Files.move(disk(server, disk), disk(server, disk).resolveSibling("pulled" + disk));
  }

  public LocalCluster masters() {
    return masters;
  }

  public List<RunningChunkserver> chunkservers() {
    return chunkservers;
  }

  /** Returns the faults that would have stopped a chunkserver's process. */
  public List<String> faults() {
    return faults;
  }

  /** Runs a command on this cluster. */
  public CommandResult run(String... arguments) {
    return CommandResult.runWith(arguments, "--config", home.configuration().toString());
  }

  /** Repeats a command until it succeeds. */
  public void succeed(String... arguments) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          run(arguments).exits(0);
        });
  }

  @Override
  public void close() {
    chunkservers.forEach(RunningChunkserver::close);
    masters.close();
  }
}
