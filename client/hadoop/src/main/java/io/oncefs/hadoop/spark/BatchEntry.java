package io.oncefs.hadoop.spark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One file of the {@link BatchLog}. ops/docs/reference/formats.md describes its JSON.
 *
 * @param previous the name of the entry of the batch before; empty if there is none
 * @param base the number of the last full entry, which is this entry's own number if it is full
 * @param files all positions in a full entry, and otherwise those that the batch has changed
 * @param dropped the keys of the files whose positions the batch has removed
 * @param ranges the records of the batch
 */
record BatchEntry(
    String previous,
    long base,
    List<InputPosition> files,
    List<String> dropped,
    List<InputRange> ranges) {

  static BatchEntry parse(String json) throws IOException {
    JsonNode root = StreamOffset.JSON.readTree(json);
    List<String> dropped = new ArrayList<>();
    root.path("dropped").forEach(each -> dropped.add(each.asText()));
    List<InputRange> ranges = new ArrayList<>();
    for (JsonNode each : root.path("ranges")) {
      ranges.add(
          new InputRange(
              each.path("path").asText(),
              InputPosition.parse(each.path("from").asText()),
              InputPosition.parse(each.path("to").asText())));
    }
    return new BatchEntry(
        root.path("previous").asText(),
        root.path("base").asLong(),
        StreamOffset.positions(root.path("files")),
        dropped,
        ranges);
  }

  String json() {
    ObjectNode root =
        StreamOffset.JSON.createObjectNode().put("previous", previous).put("base", base);
    files.stream().map(InputPosition::toString).forEach(root.putArray("files")::add);
    dropped.forEach(root.putArray("dropped")::add);
    ArrayNode array = root.putArray("ranges");
    for (InputRange each : ranges) {
      array
          .addObject()
          .put("path", each.path())
          .put("from", each.from().toString())
          .put("to", each.to().toString());
    }
    return root.toString();
  }
}
