package io.oncefs.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.PushBuffer.OwnedPart;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.PushedPart;
import io.oncefs.runtime.Clock;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the bound, the expiry and the sharing of the memory for pushed parts. */
class PushBufferTest {
  private static final int UNIT = PushBuffer.COST_MIN;
  private static final Slice BYTES = Slice.of(new byte[] {1});
  private long now;
  private final PushBuffer buffer =
      new PushBuffer(
          new Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          },
          8L * UNIT);

  private static OwnedPart key(String user, int number, int length) {
    return new OwnedPart(
        user, new PushedPart(new ChunkId(1), new StoreId(new Id128(1, 1)), number, length, 0));
  }

  private long push(String user, int from, int count) {
    return IntStream.range(from, from + count)
        .filter(i -> buffer.add(key(user, i, 1), BYTES, false))
        .count();
  }

  @Test
  void aUserWhoFillsItLeavesOthersAnEqualShare() {
    assertEquals(8, push("alice", 0, 20));
    assertEquals(4, push("bob", 0, 20));
    assertEquals(0, push("alice", 20, 20));
  }

  @Test
  void thePartsOfADeadClientGiveWayToItsSuccessor() {
    assertEquals(8, push("alice", 0, 8));
    now += PushBuffer.STALE_NANOS;
    assertEquals(8, push("alice", 8, 20));
  }

  @Test
  void claimedPartsStayUntilTheyExpireAndNoOtherOutlivesThat() {
    Random random = new Random(1);
    Map<OwnedPart, Long> claimedAt = new HashMap<>();
    Map<OwnedPart, Long> usedAt = new HashMap<>();
    int kept = 0;
    for (int i = 0; i < 20_000; i++) {
      now += random.nextLong(PushBuffer.STALE_NANOS / 10);
      claimedAt.values().removeIf(since -> now - since >= PushBuffer.EXPIRY_NANOS);
      usedAt.values().removeIf(since -> now - since >= PushBuffer.EXPIRY_NANOS);
      OwnedPart key =
          key("user" + random.nextInt(3), random.nextInt(3), UNIT * (1 + random.nextInt(3)));
      Slice content = Slice.of(key.toString().getBytes(StandardCharsets.UTF_8));
      int choice = random.nextInt(5);
      if (choice == 0) {
        buffer.remove(key);
        claimedAt.remove(key);
        usedAt.remove(key);
      } else if (choice < 3) {
        if (buffer.add(key, content, false)) {
          usedAt.put(key, now);
        }
      } else {
        Slice found = buffer.claim(key);
        assertTrue(
            found == null
                ? !claimedAt.containsKey(key)
                : usedAt.containsKey(key) && found.equals(content),
            "step " + i);
        if (found != null) {
          kept++;
          claimedAt.put(key, now);
          usedAt.put(key, now);
        }
      }
      assertTrue(buffer.bytes() <= 8L * UNIT);
    }
    assertTrue(kept > 500, "only " + kept + " claims succeeded");
    now += PushBuffer.EXPIRY_NANOS;
    buffer.expire();
    assertEquals(0, buffer.bytes());
  }
}
