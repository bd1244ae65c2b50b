package io.oncefs.flink;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RecoverableSerializerTest {
  private final RecoverableSerializer<Recoverable> serializer =
      new RecoverableSerializer<>(Recoverable.class);

  @Test
  void theFormatInSavepointsIsStable() throws IOException {
    byte[] stored =
        HexFormat.of()
            .parseHex("00022f61" + "00032f2e61" + "0000000000000005" + "0000000000000002");
    assertEquals(new Recoverable("/a", "/.a", 5, 2, 0), serializer.deserialize(1, stored));

    byte[] withId = HexFormat.of().parseHex(HexFormat.of().formatHex(stored) + "0000000000000009");
    Recoverable state = new Recoverable("/a", "/.a", 5, 2, 9);
    assertArrayEquals(withId, serializer.serialize(state));
    assertEquals(state, serializer.deserialize(2, withId));
    assertThrows(IOException.class, () -> serializer.deserialize(3, withId));
    assertThrows(IOException.class, () -> serializer.deserialize(1, Arrays.copyOf(stored, 10)));
  }
}
