package io.oncefs.ops.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.MirrorInfo;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorCommandTest {
  @ParameterizedTest
  @CsvSource({
    "FOLLOWING, 1700, true",
    "FOLLOWING, 12000, false",
    "FAILING, 1700, false",
    "PROMOTED, 1700, false"
  })
  void aPromotionWarnsWhileTheSourceSeemsToRun(
      MirrorInfo.State state, long lagMillis, boolean warns) {
    MirrorInfo mirror =
        new MirrorInfo(
            "/b",
            "/a",
            state,
            Instant.EPOCH,
            Instant.EPOCH,
            0,
            0,
            "",
            state != MirrorInfo.State.COPYING,
            "",
            "",
            List.of(),
            "");
    assertEquals(warns, MirrorCommand.liveSourceWarning(mirror, lagMillis).isPresent());
  }
}
