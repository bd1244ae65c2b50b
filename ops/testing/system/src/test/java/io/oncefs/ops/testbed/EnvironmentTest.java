package io.oncefs.ops.testbed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.oncefs.ops.cli.CommandResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the environment that the build gives to tests. */
class EnvironmentTest {
  @Test
  void hasNoneOfTheCallersSettings() {
    assertEquals(
        List.of(
            "ONCEFS_CLIENT_APPEND_SILENCE",
            "ONCEFS_CLIENT_READ_TIMEOUT",
            "ONCEFS_JAVA_OPTS",
            "ONCEFS_MASTER_ELECTION_TIMEOUT_MAX",
            "ONCEFS_MASTER_ELECTION_TIMEOUT_MIN",
            "ONCEFS_VOTE_TIMEOUT"),
        System.getenv().keySet().stream()
            .filter(name -> name.matches("(AWS|ONCEFS|VAULT)_.*"))
            .sorted()
            .toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "oncefs.vote-timeout",
        "oncefs.master.election-timeout-min",
        "oncefs.master.election-timeout-max",
        "oncefs.client.append.silence",
        "oncefs.client.read-timeout"
      })
  void givesTheSameLongTimeoutToThisProcessAndToCommands(String key) {
    Config here = ConfigFactory.defaultReference();
    assertTrue(here.getDuration(key).toSeconds() >= 5, here.getString(key));

    String explained = CommandResult.run("config", "explain", key).exits(0).out();
    assertTrue(explained.contains('"' + here.getString(key) + '"'), explained);
  }
}
