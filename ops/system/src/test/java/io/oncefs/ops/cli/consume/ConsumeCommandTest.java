package io.oncefs.ops.cli.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.RecordConsumer;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConsumeCommandTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(2);

  private static CommandResult exits(int exit, String line) {
    return CLUSTER.exits(exit, line.split(" ", -1));
  }

  @Test
  void remembersItsPlaceAndReportsALostOne() throws IOException {
    String consume = "consume audit /logs --no-follow --json";
    CLUSTER.write("/logs/a", "one\u001b\r\n");
    CLUSTER.fs().append("/logs/a", new byte[] {-1, '\n'});
    assertEquals(
        List.of(
            "{\"path\":\"/logs/a\",\"offset\":0,\"encoding\":\"utf-8\",\"value\":\"one\\u001B\"}",
            "{\"path\":\"/logs/a\",\"offset\":6,\"encoding\":\"base64\",\"value\":\"/w==\"}"),
        exits(0, consume).out().lines().toList());
    assertEquals("", exits(0, consume).out());

    CLUSTER.write("/logs/a", "two\nthree\n");
    JsonNode listed = exits(0, "consumer ls /logs -o json").json().get(0);
    assertEquals("audit 10", listed.get("name").asText() + " " + listed.get("lagBytes"));
    CLUSTER.fs().trim("/logs/a", 12);
    assertTrue(exits(5, consume).err().contains("consumer reset audit /logs --skip-lost"));
    assertTrue(exits(0, "consumer ls").out().contains("from offset 8 to 12 were trimmed"));
    assertTrue(exits(0, "consumer reset audit /logs --skip-lost").err().contains("at offset 12"));
    assertEquals("three", exits(0, consume).json().get("value").asText());

    exits(0, "consumer reset audit /logs --file /logs/a --offset 14");
    assertEquals("ree", exits(0, consume).json().get("value").asText());
    exits(0, "consumer reset audit /logs --to-start");
    assertEquals("three", exits(0, consume).json().get("value").asText());
  }

  @Test
  void refusesBadInput() throws IOException {
    CLUSTER.write("/text", "a long line\n");
    exits(3, "consume a /missing --no-follow");
    exits(2, "consume a/b /text --no-follow");
    exits(2, "consume a /text --no-follow --format csv");
    exits(2, "consume a /text --no-follow --max-record-size 1G");
    assertTrue(
        exits(2, "consume a /text --no-follow --max-record-size 5").err().contains("offset 0"));
    assertTrue(
        exits(2, "consume b /text --no-follow --format length-prefixed").err().contains("prefix"));
    exits(3, "consumer reset nobody /text --to-end");
    exits(2, "consumer reset a /text");
    exits(2, "consumer reset a /text --to-end --to-start");
    exits(2, "consumer reset a /text --offset -1");
  }

  @Test
  void namesAnIncompleteRecordAndCanSkipItAfterItsFileHasLeft() throws IOException {
    String consume = "consume a /csv --no-follow --json";
    CLUSTER.write("/csv/win", "1,first\r\n2,last");
    CLUSTER.fs().seal(CLUSTER.fs().stat("/csv/win").id());
    assertTrue(exits(0, consume).err().contains("the last record of /csv/win is incomplete"));

    CLUSTER.fs().rename("/csv/win", "/done");
    exits(2, consume);
    exits(2, "consumer reset a /done --cursor-dir /csv/.consumers --to-end");
    exits(0, "consumer reset a /csv --file /done --offset 15");
    assertEquals("", exits(0, consume).err());
  }

  @Test
  void aConsumerThatStopsAtTheEndIgnoresLaterRecords() throws IOException {
    CLUSTER.write("/batch", "1\n2\n3\n");
    RecordConsumer consumer =
        CLUSTER.fs().consumer("a", "/batch", ConsumerOptions.DEFAULT.maxPollRecords(3));
    consumer.stopAtEnd();
    assertEquals(3, consumer.poll(Duration.ZERO).size());
    CLUSTER.write("/batch", "4\n");
    assertEquals(List.of(), consumer.poll(Duration.ZERO));
  }
}
