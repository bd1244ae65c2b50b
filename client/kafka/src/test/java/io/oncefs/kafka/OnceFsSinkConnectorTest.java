package io.oncefs.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OnceFsSinkConnectorTest {
  private static final Map<String, String> VALID =
      Map.of("oncefs.masters", "127.0.0.1:1, 127.0.0.1:2", "directory", "/my topics/");

  private static Map<String, String> problems(Map<String, String> settings) {
    return new OnceFsSinkConnector()
        .validate(settings).configValues().stream()
            .filter(each -> !each.errorMessages().isEmpty())
            .collect(Collectors.toMap(ConfigValue::name, each -> each.errorMessages().toString()));
  }

  @Test
  void onlyTheMastersAndTheDirectoryAreRequired() {
    assertEquals(VALID.keySet(), problems(Map.of()).keySet());
    assertEquals(Map.of(), problems(VALID));
    assertEquals("/my topics/t/3", new SinkConfig(VALID).directoryOf(new TopicPartition("t", 3)));
  }

  @ParameterizedTest
  @CsvSource({
    "oncefs.masters, host:port, oncefs.masters, host:port",
    "directory, topics, directory, absolute path",
    "directory, oncefs://host/topics, directory, absolute path",
    "directory, /a/../b, directory, absolute path",
    "directory, /a//b, directory, absolute path",
    "format, avro, format, LENGTH-PREFIXED",
    "roll.bytes, 0, roll.bytes, at least 1",
    "roll.ms, 1h, roll.ms, Not a number",
    "oncefs.tls.dir, no-such-directory, oncefs.tls.dir, no-such-directory",
    "oncefs.token, secret, oncefs.tls.dir, token",
    "oncefs.client.request-timeout, soon, oncefs.client.request-timeout, soon"
  })
  void aBadValueIsReported(String key, String value, String reportedUnder, String hint) {
    Map<String, String> settings = new HashMap<>(VALID);
    settings.put(key, value);
    Map<String, String> problems = problems(settings);
    assertEquals(Set.of(reportedUnder), problems.keySet());
    assertTrue(problems.get(reportedUnder).contains(hint), problems.toString());
    assertFalse(problems.toString().contains("secret"));
  }
}
