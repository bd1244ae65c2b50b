package io.oncefs.flink.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.InputPosition;
import io.oncefs.client.RecordFormat;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.junit.jupiter.api.Test;

class StateSerializersTest {
  private static final FileSplit SPLIT =
      new FileSplit(InputPosition.parse("ab 7 7 10 0 0 open /a"), 20);

  private static OnceFsSourceBuilder source(String path) {
    return OnceFsSource.builder("127.0.0.1:9640", path);
  }

  @Test
  void aSplitBelongsToItsInputAndFormat() throws IOException {
    assertBound(SPLIT, builder -> builder.build().getSplitSerializer());
  }

  @Test
  void anEnumeratorBelongsToItsInputAndFormat() throws IOException {
    assertBound(
        new EnumeratorState(true, List.of(SPLIT.position()), List.of(SPLIT)),
        builder -> builder.build().getEnumeratorCheckpointSerializer());
  }

  private static <T> void assertBound(
      T state, Function<OnceFsSourceBuilder, SimpleVersionedSerializer<T>> serializer)
      throws IOException {
    byte[] bytes = serializer.apply(source("/in")).serialize(state);
    assertEquals(state, serializer.apply(source("/in/")).deserialize(2, bytes));
    assertRefused(
        "format LINES",
        serializer.apply(source("/in").format(RecordFormat.LENGTH_PREFIXED)),
        bytes);
    assertRefused("renamedFrom(\"/in\")", serializer.apply(source("/new")), bytes);

    SimpleVersionedSerializer<T> renamed = serializer.apply(source("/new").renamedFrom("/in"));
    byte[] next = renamed.serialize(renamed.deserialize(2, bytes));
    assertEquals(state, serializer.apply(source("/new")).deserialize(2, next));
  }

  private static void assertRefused(
      String words, SimpleVersionedSerializer<?> serializer, byte[] bytes) {
    String message =
        assertThrows(IOException.class, () -> serializer.deserialize(2, bytes)).toString();
    assertTrue(message.contains(words), message);
  }

  @Test
  void aSplitOfVersionOneFitsAnyInput() throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(64);
    out.writeUTF(SPLIT.position().toString());
    out.writeLong(SPLIT.endOffset());
    assertEquals(
        SPLIT, source("/any").build().getSplitSerializer().deserialize(1, out.getCopyOfBuffer()));
  }
}
