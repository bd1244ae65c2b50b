package io.oncefs.hadoop.spark;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.client.InputPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.read.streaming.Offset;

/** The end of a batch. ops/docs/reference/formats.md describes its JSON. */
final class StreamOffset extends Offset {
  private static final int VERSION = 1;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<InputPosition> files;
  private final List<InputPosition> ended;
  private final String json;

  /**
   * @param files the position in each file of the input
   * @param ended the last positions of the files that have left the input during the batch
   */
  StreamOffset(List<InputPosition> files, List<InputPosition> ended) {
    this.files = files;
    this.ended = ended;
    ObjectNode root = JSON.createObjectNode().put("version", VERSION);
    files.stream().map(InputPosition::toString).sorted().forEach(root.putArray("files")::add);
    ended.stream().map(InputPosition::toString).sorted().forEach(root.putArray("ended")::add);
    this.json = root.toString();
  }

  static StreamOffset parse(String json) {
    String problem = "the checkpoint has an offset that is not one of this version's OnceFS source";
    try {
      JsonNode root = JSON.readTree(json);
      if (root.path("version").asInt() != VERSION || !root.path("files").isArray()) {
        throw new IllegalArgumentException(problem);
      }
      return new StreamOffset(positions(root.path("files")), positions(root.path("ended")));
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(problem, malformed);
    }
  }

  private static List<InputPosition> positions(JsonNode texts) {
    List<InputPosition> positions = new ArrayList<>();
    texts.forEach(each -> positions.add(InputPosition.parse(each.asText())));
    return positions;
  }

  List<InputPosition> files() {
    return files;
  }

  /** Returns where the batch ends in each file that it may have read. */
  Stream<InputPosition> ends() {
    return Stream.concat(files.stream(), ended.stream());
  }

  @Override
  public String json() {
    return json;
  }
}
