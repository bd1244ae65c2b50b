package io.oncefs.kafka;

import io.oncefs.compat.ConnectorApi;
import io.oncefs.compat.Listing;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.junit.jupiter.api.Test;

/** No class or option of the Kafka connector is removed. */
class KafkaInterfacesTest {

  @Test
  void classesAndOptions() throws Exception {
    List<String> lines = ConnectorApi.lines();
    for (ConfigKey key : new OnceFsSinkConnector().config().configKeys().values()) {
      lines.add("option " + key.name + ": " + key.type);
      if (key.hasDefault()) {
        lines.add("option " + key.name + " is optional");
      }
    }
    for (Format format : Format.values()) {
      lines.add("option format accepts " + format.setting());
    }
    Listing.named("kafka").assertMatches(lines);
  }
}
