package io.oncefs.hadoop;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.oncefs.compat.ConnectorApi;
import io.oncefs.compat.DataFlow;
import io.oncefs.compat.Listing;
import io.oncefs.compat.Sources;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;

/** No class or option of the Hadoop connector, or of its source for Spark, is removed. */
class HadoopInterfacesTest {
  private static final String PROBE = "probe";

  @Test
  void classesAndOptions() throws Exception {
    List<String> lines = ConnectorApi.lines();
    try (Sources sources = ConnectorApi.sources()) {
      DataFlow flow = new DataFlow(sources, sources.unitsIn("io.oncefs"));
      flow.firstArguments("Configuration.get.*").forEach(key -> lines.add("hadoop reads " + key));
      flow.firstArguments("CaseInsensitiveStringMap.(get.*|containsKey)")
          .forEach(key -> lines.add("spark option " + key));
      // Spark's options inherit some of their methods from Map.
      DataFlow spark = new DataFlow(sources, sources.unitsIn("io.oncefs.hadoop.spark"));
      spark.firstArguments("Map.getOrDefault").forEach(key -> lines.add("spark option " + key));
      List<String> columns = Lists.reverse(spark.firstArguments("StructType.add"));
      columns.forEach(
          name -> lines.add("spark column " + (columns.indexOf(name) + 1) + " " + name));
    }
    for (String key : Iterables.concat(List.of("oncefs.masters"), ConnectorApi.clientKeys())) {
      for (String prefix : List.of("fs.oncefs.", "fs.oncefs.cluster.NAME.")) {
        String option = prefix + key.substring("oncefs.".length());
        if (reachesTheClient(option)) {
          lines.add("hadoop option " + option);
        }
      }
    }
    Listing.named("hadoop").assertMatches(lines);
  }

  private static boolean reachesTheClient(String option) throws IOException {
    Configuration conf = new Configuration(false);
    conf.set("fs.oncefs.masters", "host:9640");
    conf.set(option, PROBE);
    URI uri = URI.create(option.contains("NAME") ? "oncefs://NAME/" : "oncefs:///");
    ClusterSettings settings = ClusterSettings.of(uri, conf);
    return settings.masters().equals(PROBE) || settings.client().containsValue(PROBE);
  }
}
