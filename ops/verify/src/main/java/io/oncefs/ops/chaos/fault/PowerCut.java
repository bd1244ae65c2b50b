package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.cluster.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Cuts and restores the power of servers on disk images. */
final class PowerCut {
  private PowerCut() {}

  /**
   * What they have not synced is gone, and so are they. They stand still first, so that no sync
   * under way reports a success that it did not have.
   */
  static void off(FaultContext stage, List<ServerProcess> servers)
      throws IOException, InterruptedException {
    for (ServerProcess each : servers) {
      if (each.isAlive()) {
        each.pause();
      }
    }
    for (ServerProcess each : servers) {
      stage.say("power off " + each.name());
      stage.ground().images().forgetUnsynced(stage.cluster().data(each));
    }
    for (ServerProcess each : servers) {
      each.kill();
    }
  }

  /** Starts them with what is on their disks. */
  static void on(FaultContext stage, List<ServerProcess> servers)
      throws IOException, InterruptedException {
    for (ServerProcess each : servers) {
      Path data = stage.cluster().data(each);
      stage.ground().images().remount(each.name(), data);
      each.start();
    }
  }
}
