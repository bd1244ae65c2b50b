package io.oncefs.client.flow;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void admitsAnOversizedRecordAlone() {
    ByteBudget budget = new ByteBudget(100);
    assertTrue(budget.tryAcquire(1_000));
    assertFalse(budget.tryAcquire(0));
    budget.release(1_000);
    assertTrue(budget.tryAcquire(0));
  }

  @Test
  void smallRecordsDoNotPassALargeOneThatWaits() throws Exception {
    ByteBudget budget = new ByteBudget(2_000);
    assertTrue(budget.tryAcquire(1_000));
    FutureTask<Boolean> large = new FutureTask<>(() -> budget.acquire(1_500, Long.MAX_VALUE));
    Thread waiter = new Thread(large);
    waiter.start();
    await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
    assertFalse(budget.tryAcquire(10));
    assertFalse(budget.acquire(10, 1_000_000));
    budget.release(1_000);
    assertTrue(large.get());
    assertTrue(budget.tryAcquire(10));
  }

  @Test
  void aChildBudgetAlsoCountsAgainstItsParent() throws Exception {
    ByteBudget parent = new ByteBudget(2_000);
    ByteBudget one = new ByteBudget(1_500, parent);
    ByteBudget other = new ByteBudget(1_500, parent);
    assertTrue(one.acquire(1_000, 0));
    assertFalse(other.tryAcquire(1_000));
    assertFalse(other.acquire(1_000, 1));
    one.release(1_000);
    assertTrue(other.acquire(1_300, 0), "a failed attempt holds no bytes");
  }
}
