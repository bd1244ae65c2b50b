package io.oncefs.ops.cli.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OrderedResultsTest {
  private final List<String> delivered = new ArrayList<>();
  private final OrderedResults<String> window = new OrderedResults<>(3, delivered::add);

  @Test
  void deliversTheOldestResultAtTheLimit() throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    window.add(first);
    window.add(CompletableFuture.completedFuture("second"));
    assertEquals(List.of(), delivered);
    first.complete("first");
    window.add(CompletableFuture.completedFuture("third"));
    assertEquals(List.of("first"), delivered);
    window.finish();
    assertEquals(List.of("first", "second", "third"), delivered);
  }
}
