package io.oncefs.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OnceFsFileSystemFactoryTest {
  private static OnceFsFileSystemFactory factory(Map<String, String> settings) {
    OnceFsFileSystemFactory factory = new OnceFsFileSystemFactory();
    factory.configure(Configuration.fromMap(settings));
    return factory;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:1,b:2    | oncefs:///f        | a:1,b:2",
        "[a:1, b:2] | oncefs:///f        | a:1,b:2",
        "a:1, b:2   | oncefs://b:2/f     | a:1, b:2",
        "a:1,b:2    | oncefs://c:3/f     | c:3",
        "''         | oncefs://c:3,d:4/f | c:3,d:4"
      })
  void theMastersComeFromThePathOrTheConfiguration(String setting, String path, String masters) {
    assertEquals(
        masters, factory(Map.of("oncefs.masters", setting)).masters(new Path(path).toUri()));
  }

  @ParameterizedTest
  @CsvSource({
    "oncefs:///f, other, x, oncefs.masters",
    "oncefs://127.0.0.1:1/f, oncefs.client.request-timeout, soon, oncefs.client.request-timeout",
    "oncefs://127.0.0.1:1/f, oncefs.tls.dir, no-such-directory, no-such-directory"
  })
  void anUnusableConfigurationIsExplained(String uri, String key, String value, String hint) {
    IOException failure =
        assertThrows(IOException.class, () -> factory(Map.of(key, value)).create(URI.create(uri)));
    assertTrue(failure.getMessage().contains(hint), failure.getMessage());
  }
}
