package io.oncefs.master.leader.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.TierTask;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TierHealthTest {
  @Test
  void aKnownRuleCountsUntilAnInspectionShowsThatItIsGone() {
    TierHealth health = new TierHealth("cold", () -> {});
    health.recordInspection(
        new Refused(Refused.Code.UNAVAILABLE, TierTask.BUCKET_EXPIRES, "a rule"));

    health.recordInspection(new ChunkReply.Texts(List.of(TierTask.RULES_UNREADABLE), List.of()));
    assertTrue(health.expiry().startsWith("a rule"), health.expiry());

    health.recordInspection(new ChunkReply.Texts(List.of(), List.of()));
    assertEquals("", health.expiry());
  }
}
