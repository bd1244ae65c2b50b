package io.oncefs.client.flow;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void oneRecordLargerThanTheBudgetGoesAlone() {
    ByteBudget budget = new ByteBudget(100);
    assertTrue(budget.tryTake(1_000));
    assertFalse(budget.tryTake(0));
    budget.give(1_000);
    assertTrue(budget.tryTake(0));
  }

  @Test
  void smallRecordsDoNotPassALargeOneThatWaits() throws Exception {
    ByteBudget budget = new ByteBudget(2_000);
    assertTrue(budget.tryTake(1_000));
    FutureTask<Boolean> large = new FutureTask<>(() -> budget.take(1_500, Long.MAX_VALUE));
    Thread waiter = new Thread(large);
    waiter.start();
    await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
    assertFalse(budget.tryTake(10));
    assertFalse(budget.take(10, 1_000_000));
    budget.give(1_000);
    assertTrue(large.get());
    assertTrue(budget.tryTake(10));
  }

  @Test
  void whatIsTakenFromAPartIsTakenFromTheWhole() throws Exception {
    ByteBudget whole = new ByteBudget(2_000);
    ByteBudget one = new ByteBudget(1_500, whole);
    ByteBudget other = new ByteBudget(1_500, whole);
    assertTrue(one.take(1_000, 0));
    assertFalse(other.tryTake(1_000));
    assertFalse(other.take(1_000, 1));
    one.give(1_000);
    assertTrue(other.take(1_300, 0), "what was refused was given back");
  }
}
