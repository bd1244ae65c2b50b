package io.oncefs.interop.streaming;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.OnceFs;
import io.oncefs.interop.cluster.LiveCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.fs.FileSystem;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the source with its options, in this process. */
@Tag("full")
class StreamOptionsTest {
  private static LiveCluster cluster;
  private static OnceFs fs;
  private static SparkSession spark;

  @TempDir Path checkpoint;

  @BeforeAll
  static void start() throws Exception {
    cluster = LiveCluster.startSmall(false);
    fs = cluster.client();
    spark =
        SparkSession.builder()
            .master("local[2]")
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.ui.enabled", false)
            .config("spark.log.level", "OFF")
            .config("spark.hadoop.fs.oncefs.cluster.prod.masters", cluster.masters())
            .getOrCreate();
  }

  @AfterAll
  static void stop() throws Exception {
    spark.stop();
    // Hadoop caches the file system by its URI, which the next test uses for another cluster.
    FileSystem.closeAll();
    fs.close();
    cluster.close();
  }

  /** Runs a query to its end, and returns the values of each batch that has any. */
  private List<String> run(String path, Map<String, String> options) throws Exception {
    List<String> batches = new CopyOnWriteArrayList<>();
    VoidFunction2<Dataset<Row>, Long> sink =
        (rows, number) -> {
          List<String> values = rows.collectAsList().stream().map(row -> row.getString(0)).toList();
          if (!values.isEmpty()) {
            batches.add(String.join(" ", values));
          }
        };
    spark
        .readStream()
        .format("oncefs")
        .options(options)
        .load("oncefs://prod" + path)
        .selectExpr("cast(value as string)")
        .writeStream()
        .option("checkpointLocation", checkpoint.toString())
        .trigger(Trigger.AvailableNow())
        .foreachBatch(sink)
        .start()
        .awaitTermination();
    return batches;
  }

  private static void write(String path, String text) throws Exception {
    fs.append(path, text.getBytes(UTF_8));
  }

  private void assertFails(String words, String path) {
    String message =
        assertThrows(StreamingQueryException.class, () -> run(path, Map.of())).getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void limitsDivideTheAvailableRecords() throws Exception {
    write("/limits", "1\n2\n3\n4");
    assertEquals(List.of("1 2", "3"), run("/limits", Map.of("maxRecordsPerTrigger", "2")));
    write("/limits", "\n5\n666666\n7");
    fs.finish("/limits");
    assertEquals(List.of("4 5", "666666", "7"), run("/limits", Map.of("maxBytesPerTrigger", "5")));
    assertThrows(
        IllegalArgumentException.class, () -> run("/limits", Map.of("maxBytesPerTrigger", "0")));
  }

  @Test
  void aLostPositionFailsTheQueryUnlessThatIsSwitchedOff() throws Exception {
    Map<String, String> skipping = Map.of("failOnDataLoss", "false");
    write("/lost/a", "0\n");
    assertEquals(List.of(), run("/lost", Map.of("startingOffsets", "latest")));
    write("/lost/a", "1\n2\n");
    fs.trim("/lost/a", 4);
    assertFails("from offset 2 to 4 were trimmed", "/lost");
    assertEquals(List.of("2"), run("/lost", skipping));
    fs.truncate("/lost/a", 4);
    write("/lost/a", "3\n");
    assertFails("it was truncated", "/lost");
    assertEquals(List.of("3"), run("/lost", skipping));

    write("/lost/a", "4\n");
    fs.finish("/lost/a");
    fs.rename("/lost/a", "/archived");
    assertEquals(List.of("4"), run("/lost", Map.of()));
  }

  @Test
  void readsLengthPrefixedRecords() throws Exception {
    fs.append("/prefixed", new byte[] {0, 0, 0, 2, 'a', '\n', 0, 0, 0, 1, 'b', 0, 0});
    assertEquals(List.of("a\n b"), run("/prefixed", Map.of("recordFormat", "length-prefixed")));
  }
}
