package io.oncefs.ops.http.health;

import io.oncefs.common.ShellWord;
import io.oncefs.master.service.UpgradeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reports what an upgrade from an early release leaves to the operator. */
final class UpgradeProblems {
  private UpgradeProblems() {}

  static List<Problem> of(UpgradeStatus status) {
    List<Problem> problems = new ArrayList<>();
    if (!status.obstacle().isEmpty()) {
      problems.add(
          new Problem(
              "UPGRADE_REQUIRED",
              1,
              Problem.UNHEALTHY,
              status.obstacle(),
              "stop all servers, and start them with the same version; see oncefs version"
                  + " --servers"));
    }
    for (String each : status.pausedRetentions()) {
      problems.add(
          new Problem(
              "RETENTION_HIDDEN",
              1,
              Problem.DEGRADED,
              String.format(
                  Locale.ROOT,
                  "the retention of %s is paused below users' own retentions, because those hid it"
                      + " before the upgrade",
                  each),
              "to let it trim the files there too, set it again; see oncefs retention show "
                  + ShellWord.of(each)));
    }
    return problems;
  }
}
