package io.oncefs.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.cluster.FeatureLevel;
import org.junit.jupiter.api.Test;

/** A client recognizes a master that is too old by the words of its refusal. */
class UnknownRequestTest {
  private static boolean meansTooOld(String refusal) {
    return new Failed(Failed.Code.INVALID, refusal).isUnknownRequest();
  }

  @Test
  void recognizesTheRefusalsOfEarlierReleases() {
    assertTrue(meansTooOld("the request is missing or newer than this process"));
    assertTrue(meansTooOld("feature level 9 is unknown; this version supports 1 to 8"));
  }

  @Test
  void recognizesThisVersionsRefusalOfALaterLevel() {
    int later = FeatureLevel.LATEST.number() + 1;
    assertTrue(
        meansTooOld(
            assertThrows(IllegalArgumentException.class, () -> FeatureLevel.of(later))
                .getMessage()));
  }

  @Test
  void leavesOtherRefusalsAlone() {
    assertFalse(meansTooOld("/feature level 9 is unknown; x is not a valid path"));
  }
}
