package io.oncefs.ops.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.http.ServerVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionChecksTest {
  private static final ServerVersion OLD =
      new ServerVersion("old:1", "chunkserver", "0.1.0", null, null, null, null);

  @Test
  void namesTheServersOfAHalfUpgradedCluster() {
    List<String> warnings = warnings(masterAt(3), OLD);

    assertEquals(1, warnings.size());
    assertTrue(
        warnings.get(0).startsWith("the cluster is half upgraded: 0.1.0 on old:1; "),
        warnings.get(0));
  }

  @Test
  void remindsOfTheFeatureLevelOnlyWhenEveryServerIsUpgraded() {
    assertEquals(
        List.of(
            "the upgrade is not finished: the cluster is at level 3 of "
                + BuildVersion.MASTER_FORMAT),
        warnings(masterAt(3)));
    assertEquals(List.of(), warnings(masterAt(3), masterAt(BuildVersion.MASTER_FORMAT)));
  }

  @Test
  void noticesThatOnlyTheCommandIsNewer() {
    assertTrue(warnings(OLD).get(0).startsWith("all servers run 0.1.0, and this command is "));
  }

  private static ServerVersion masterAt(int level) {
    return new ServerVersion(
        "new:1",
        "master",
        BuildVersion.current(),
        BuildVersion.commit(),
        BuildVersion.MASTER_FORMAT,
        BuildVersion.CHUNK_STORE_FORMAT,
        level);
  }

  private static List<String> warnings(ServerVersion... servers) {
    return VersionChecks.of(List.of(servers)).stream()
        .filter(each -> each.status() != CheckResult.Status.OK)
        .map(CheckResult::finding)
        .toList();
  }
}
