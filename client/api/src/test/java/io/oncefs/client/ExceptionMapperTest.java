package io.oncefs.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExceptionMapperTest {
  private final List<String> closed = new ArrayList<>();

  @Test
  void closesAResourceThatArrivesAfterAnInterrupt() {
    CompletableFuture<String> opened = new CompletableFuture<>();
    Thread.currentThread().interrupt();
    assertThrows(Interrupted.class, () -> ExceptionMapper.await(opened, closed::add));
    assertTrue(Thread.interrupted());
    assertEquals(List.of(), closed);
    opened.complete("a writer's session");
    assertEquals(List.of("a writer's session"), closed);
  }

  @Test
  void keepsAResourceThatIsReturned() throws Exception {
    CompletableFuture<String> opened = CompletableFuture.completedFuture("a writer's session");
    assertEquals("a writer's session", ExceptionMapper.await(opened, closed::add));
    assertEquals(List.of(), closed);
  }
}
