package io.oncefs.master;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MasterConfigTest {
  @Test
  void aRelativeDirectoryIsMadeAbsolute() {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "oncefs.cluster", new ClusterId(new Id128(1, 2)).toString(),
                    "oncefs.masters", "127.0.0.1:9640",
                    "oncefs.master.address", "127.0.0.1:9640",
                    "oncefs.master.dir", "data/master"))
            .withFallback(ConfigFactory.defaultReference());
    assertEquals(
        Path.of(System.getProperty("user.dir"), "data", "master"),
        MasterConfig.of(config, "test").directory());
  }
}
