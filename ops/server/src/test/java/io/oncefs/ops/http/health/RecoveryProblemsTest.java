package io.oncefs.ops.http.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.ops.text.Hints;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryProblemsTest {
  private static List<String> commands(SalvageStatus salvage) {
    return Hints.commandsIn(
        new Hints("oncefs", "", "m:1").complete(RecoveryProblems.confirmAdvice(salvage)));
  }

  @Test
  void theConfirmationIsSuggestedForThisCluster() {
    assertEquals(
        List.of("oncefs metadata confirm --yes --masters m:1"), commands(SalvageStatus.COMPLETE));
  }

  @Test
  void aConfirmationThatWouldFailIsNotSuggested() {
    assertEquals(List.of(), commands(new SalvageStatus(true, "a store", "a server is silent")));
  }
}
