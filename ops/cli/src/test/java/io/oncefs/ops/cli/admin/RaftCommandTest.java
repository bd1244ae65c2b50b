package io.oncefs.ops.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftCommandTest {
  @ParameterizedTest
  @CsvSource({"3, true, true", "2, false, true", "2, true, false"})
  void aMasterWithoutALeaderKnowsWhetherItVotes(int voters, boolean peerVotes, boolean expected)
      throws Exception {
    String status =
        """
        {"leader":null,"quorum":{"voters":%d},"peers":[{"voter":true},{"voter":%b}]}
        """
            .formatted(voters, peerVotes);
    assertEquals(expected, RaftCommand.votes(new ObjectMapper().readTree(status)));
  }
}
