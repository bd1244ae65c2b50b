package io.oncefs.ops.http.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;
import org.junit.jupiter.api.Test;

class MirrorProblemsTest {

  private static final long NOW = 1_000_000;

  private static List<Problem> problems(
      Phase phase, long silentMillis, long lagMillis, String problem) {
    MirrorStep.Progress progress = new MirrorStep.Progress(new FeedPosition(1, 2, 3), false);
    return MirrorProblems.of(
        List.of(
            new MirrorStatus(
                    "/copy",
                    "/logs",
                    phase,
                    progress,
                    NOW - silentMillis,
                    NOW - lagMillis,
                    0,
                    0,
                    problem,
                    MirrorStatus.UNKNOWN,
                    MirrorStatus.Details.NONE)
                .silentFor(silentMillis)));
  }

  private static List<String> codes(Phase phase, long silentMillis, long lagMillis) {
    return problems(phase, silentMillis, lagMillis, "").stream().map(Problem::code).toList();
  }

  @Test
  void aMirrorThatWorksIsNoProblem() {
    assertEquals(List.of(), codes(Phase.FOLLOWING, 29_999, 300_000));
    assertEquals(List.of(), codes(Phase.COPYING, 1_000, 900_000));
    assertEquals(List.of(), codes(Phase.PROMOTING, 1_000, 1_000));
  }

  @Test
  void reportsAMirrorThatIsSilentBehindOrHalfPromoted() {
    assertEquals(List.of("MIRROR_STOPPED"), codes(Phase.FOLLOWING, 30_000, 30_000));
    assertEquals(List.of("MIRROR_STOPPED"), codes(Phase.COPYING, 30_000, 30_000));
    assertEquals(List.of("MIRROR_BEHIND"), codes(Phase.FOLLOWING, 1_000, 300_001));
    assertEquals(List.of("MIRROR_PROMOTING"), codes(Phase.PROMOTING, 30_000, 30_000));
  }

  @Test
  void namesTheMirrorAndItsProblem() {
    Problem problem = problems(Phase.FOLLOWING, 60_000, 60_000, "the feed is gone").get(0);
    assertEquals("MIRROR_FAILING", problem.code());
    assertEquals("the mirror into /copy cannot continue: the feed is gone", problem.message());
  }

  @Test
  void reportsAMissingKeyOfAMirrorThatFollows() {
    MirrorStep.Progress progress = new MirrorStep.Progress(new FeedPosition(1, 2, 3), false);
    MirrorStatus mirror =
        new MirrorStatus(
                "/copy",
                "/logs",
                Phase.FOLLOWING,
                progress,
                NOW,
                NOW,
                0,
                0,
                "",
                MirrorStatus.UNKNOWN,
                MirrorStatus.Details.NONE)
            .with(MirrorStatus.Details.NONE.withWarning("no key"));
    assertEquals(
        List.of("MIRROR_UNENCRYPTED"),
        MirrorProblems.of(List.of(mirror)).stream().map(Problem::code).toList());
  }
}
