package io.oncefs.chunk.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.chunk.ManualLoop;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriterTableLoaderTest {
  private static final ChunkReply TABLE = new ChunkReply.Writers(WriterTable.EMPTY);

  private final ManualLoop loaderLoop = new ManualLoop();
  private final ManualLoop timers = new ManualLoop();
  private final WriterTableLoader loader = new WriterTableLoader(timers);
  private int loads;

  private List<ChunkReply> ask(int chunk) {
    List<ChunkReply> replies = new ArrayList<>();
    loader.get(
        new WriterTableLoader.Key(new ChunkId(chunk), Position.ZERO),
        loaderLoop,
        () -> {
          loads++;
          return TABLE;
        },
        replies::add);
    return replies;
  }

  @Test
  void aTableLoadedInTimeIsNotCached() {
    List<ChunkReply> replies = ask(1);
    loaderLoop.runAll();
    timers.runAll();
    assertEquals(List.of(TABLE), replies);
    ask(1);
    loaderLoop.runAll();
    assertEquals(2, loads);
  }

  @Test
  void aSlowLoadTimesOutAndIsCachedForTheRetry() {
    List<ChunkReply> first = ask(1);
    timers.runAll();
    assertEquals(Refused.Code.IN_HAND, assertInstanceOf(Refused.class, first.get(0)).code());
    List<ChunkReply> second = ask(1);
    assertEquals(List.of(), second, "the retry joins the running load");
    loaderLoop.runAll();
    assertEquals(List.of(TABLE), second);
    assertEquals(1, first.size());
    List<ChunkReply> third = ask(1);
    assertEquals(List.of(TABLE), third, "the table stays cached after a reply");
    assertEquals(1, loads);
    timers.runAll();
    ask(1);
    loaderLoop.runAll();
    assertEquals(2, loads, "the cached table expires");
  }

  @Test
  void cachesAtMostTwoTables() {
    for (int i = 1; i <= 3; i++) {
      ask(i);
    }
    timers.runAll();
    loaderLoop.runAll();
    assertEquals(List.of(TABLE), ask(3));
    assertEquals(List.of(TABLE), ask(2));
    assertEquals(List.of(), ask(1));
  }
}
