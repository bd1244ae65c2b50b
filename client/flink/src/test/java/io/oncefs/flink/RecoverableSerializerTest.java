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
    Recoverable state = new Recoverable("/a", "/.a", 5, 2);
    assertArrayEquals(stored, serializer.serialize(state));
    assertEquals(state, serializer.deserialize(1, stored));
    assertThrows(IOException.class, () -> serializer.deserialize(2, stored));
    assertThrows(IOException.class, () -> serializer.deserialize(1, Arrays.copyOf(stored, 10)));
  }
}
