package io.oncefs.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.flow.CompletionQueue;
import io.oncefs.runtime.sim.FailOnFault;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When an application hears of its futures, and how many it may have that it does not hear of. */
class CallbackDispatcherTest {
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final Queue<Runnable> besideThreads = new ArrayDeque<>();
  private final CallbackDispatcher callbacks =
      new CallbackDispatcher(threads::add, besideThreads::add, new FailOnFault(), 2);

  private CompletableFuture<String> follow() {
    return follow(CompletableFuture.completedFuture("done"));
  }

  private CompletableFuture<String> follow(CompletableFuture<String> session) {
    return callbacks.follow(session, failed -> {}, Function.identity());
  }

  @Test
  void thereIsRoomForAnotherWhenOneWasHeardOf() throws Exception {
    assertTrue(callbacks.tryTake());
    assertTrue(callbacks.take(0));
    List<CompletableFuture<String>> futures = List.of(follow(), follow());
    assertFalse(callbacks.tryTake());
    assertFalse(callbacks.take(1_000_000));
    threads.remove().run();
    assertTrue(callbacks.tryTake());
    assertTrue(futures.get(1).isDone());
  }

  /** Nobody else would make room for it. */
  @Test
  void whoIsBeingToldDoesNotWait() {
    assertTrue(callbacks.tryTake());
    boolean[] taken = new boolean[3];
    CompletableFuture<Void> unused =
        follow()
            .thenAccept(
                told -> {
                  for (int i = 0; i < taken.length; i++) {
                    taken[i] = callbacks.tryTake();
                  }
                });
    threads.remove().run();
    for (boolean each : taken) {
      assertTrue(each);
    }
    assertFalse(callbacks.tryTake(), "it counts all the same");
  }

  /** If each looked at all that are untold, it would take an hour. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aCallbackMayAskForVeryMany() {
    List<CompletableFuture<String>> asked = new ArrayList<>();
    CompletableFuture<Void> unused =
        follow().thenRun(() -> IntStream.range(0, 400_000).forEach(i -> asked.add(follow())));
    threads.remove().run();
    while (!besideThreads.isEmpty()) {
      besideThreads.remove().run();
    }
    assertTrue(asked.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void aBusyAppenderLetsOthersHaveItsThread() {
    List<CompletableFuture<String>> many = Stream.generate(this::follow).limit(5_000).toList();
    threads.remove().run();
    assertFalse(many.get(4_999).isDone());
    while (!threads.isEmpty()) {
      threads.remove().run();
    }
    assertTrue(many.get(4_999).isDone());
  }

  @Test
  void aThreadThatCannotBeStartedIsAFaultAndTheNextOneTellsAll() {
    List<String> heard = new ArrayList<>();
    CompletionQueue turns =
        new CompletionQueue(
            task -> {
              if (heard.isEmpty()) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              task.run();
            },
            (what, cause) -> heard.add("fault"),
            null);
    turns.add(() -> heard.add("1"));
    turns.add(() -> heard.add("2"));
    assertEquals(List.of("fault", "1", "2"), heard);
  }

  /** It may wait for them, and nobody else completes what is behind it. */
  @Test
  void whatACallbackAsksForCompletesWhileItRuns() {
    List<String> heard = new ArrayList<>();
    CompletableFuture<Void> unused =
        follow()
            .thenAccept(
                first -> {
                  CompletableFuture<Boolean> second = follow().thenApply(told -> heard.add("2"));
                  CompletableFuture<Boolean> third = follow().thenApply(told -> heard.add("3"));
                  besideThreads.remove().run();
                  heard.add("1 ends after " + (second.isDone() && third.isDone()));
                });
    threads.remove().run();
    assertEquals(List.of("2", "3", "1 ends after true"), heard);
  }

  /** As one does that waits for what it composed. */
  @Test
  void soDoesWhatIsAskedForByWhatHangsOnThat() {
    CompletableFuture<String> last = new CompletableFuture<>();
    CompletableFuture<Boolean> heard =
        follow()
            .thenApply(
                first -> {
                  CompletableFuture<String> composed = follow().thenCompose(told -> follow(last));
                  besideThreads.remove().run();
                  last.complete("done");
                  besideThreads.remove().run();
                  return composed.isDone();
                });
    threads.remove().run();
    assertTrue(heard.join());
  }

  @Test
  void whatACallbackAskedForCompletesInItsTurnOnceThatIsOver() {
    List<String> heard = new ArrayList<>();
    CompletableFuture<String> session = new CompletableFuture<>();
    List<CompletableFuture<Boolean>> told = new ArrayList<>();
    told.add(
        follow()
            .thenApply(first -> told.add(follow(session).thenApply(done -> heard.add("inner")))));
    threads.remove().run();
    told.add(follow().thenApply(done -> heard.add("earlier")));
    session.complete("done");
    threads.remove().run();
    assertEquals(List.of("earlier", "inner"), heard);
    assertTrue(threads.isEmpty() && besideThreads.isEmpty());
  }

  @Test
  void notAllIsToldBeforeWhatCompletesBesideACallbackIs() {
    List<CompletableFuture<String>> inner = new ArrayList<>();
    CompletableFuture<Boolean> unused = follow().thenApply(first -> inner.add(follow()));
    threads.remove().run();
    CompletableFuture<Void> all = callbacks.told();
    threads.remove().run();
    assertFalse(all.isDone());
    besideThreads.remove().run();
    assertTrue(all.isDone());
    assertTrue(inner.get(0).isDone());
  }
}
