package io.oncefs.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptorBudgetTest {
  @ParameterizedTest
  @ValueSource(longs = {150, 200, 1_024, 4_096, 65_536, Long.MAX_VALUE})
  void theSharesLeaveRoomToConnectToOtherServers(long limit) {
    DescriptorBudget budget = DescriptorBudget.of(limit, 2);
    int fromServers = budget.grpcConnections() - budget.clientConnections();
    int shared =
        budget.tableFiles()
            + budget.cachedFiles()
            + budget.sentFiles()
            + budget.httpConnections()
            + budget.grpcConnections()
            + budget.bulkConnections();
    assertTrue(fromServers >= 5, budget::toString);
    assertTrue(shared + fromServers <= budget.spare() && budget.spare() < limit, budget::toString);
  }

  @Test
  void theStoreTakesNoMoreThanItCanUse() {
    DescriptorBudget budget = DescriptorBudget.of(65_536, 2);
    assertEquals(1_000, budget.tableFiles());
    assertEquals(256, budget.cachedFiles());
    assertEquals(31_514, budget.clientConnections());
  }

  @Test
  void aServerWithATinyLimitStillServesSomeClients() {
    assertEquals(14, DescriptorBudget.of(100, 64).clientConnections());
  }
}
