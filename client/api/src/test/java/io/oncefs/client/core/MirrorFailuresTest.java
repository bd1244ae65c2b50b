package io.oncefs.client.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.MasterReply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the texts by which the client recognizes the refusals of released servers. */
class MirrorFailuresTest {
  private static Failure ofPrimary(String message) {
    return Failures.ofRefusal(
        new ChunkReply.Refused(ChunkReply.Refused.Code.PERMISSION_DENIED, 0, message));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/a is a mirror, which is read-only; write to the source that `oncefs mirror status` names",
        "/a is read-only, because a switchover is moving its writers to another site",
        "the file was moved to /a, because another site has taken over; write to that site"
      })
  void recognizesAMaster(String message) {
    assertTrue(
        Failures.ofMaster(new MasterReply.Failed(MasterReply.Failed.Code.READ_ONLY, message))
            .isRefusedByMirror());
    assertFalse(
        Failures.ofMaster(
                new MasterReply.Failed(MasterReply.Failed.Code.PERMISSION_DENIED, message))
            .isRefusedByMirror());
  }

  @Test
  void recognizesAPrimaryButNotAPathWithItsWords() {
    String message =
        "the file is in a mirror, which is read-only; write to the source that `oncefs mirror"
            + " status` names";
    assertTrue(ofPrimary(message).isRefusedByMirror());
    assertFalse(ofPrimary("permission denied: /" + message).isRefusedByMirror());
  }
}
