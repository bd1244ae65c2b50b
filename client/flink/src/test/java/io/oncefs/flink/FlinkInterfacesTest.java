package io.oncefs.flink;

import io.oncefs.compat.ConnectorApi;
import io.oncefs.compat.DataFlow;
import io.oncefs.compat.Listing;
import io.oncefs.compat.Sources;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No class or option of the Flink connector is removed. Its source's options are methods. */
class FlinkInterfacesTest {

  @Test
  void classesAndOptions() throws Exception {
    List<String> lines = ConnectorApi.lines();
    try (Sources sources = ConnectorApi.sources()) {
      new DataFlow(sources, sources.unitsIn("io.oncefs"))
          .firstArguments("ConfigOptions.key|Configuration.get.*")
          .forEach(key -> lines.add("option " + key));
    }
    lines.add("scheme " + new OnceFsFileSystemFactory().getScheme());
    Listing.named("flink").assertMatches(lines);
  }
}
