package io.oncefs.hadoop.spark;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.client.InputPosition;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.connector.read.streaming.Offset;

/** The end of a batch. ops/docs/reference/formats.md describes its JSON. */
abstract sealed class StreamOffset extends Offset {
  static final ObjectMapper JSON = new ObjectMapper();

  private final String json;

  private StreamOffset(String json) {
    this.json = json;
  }

  /** An offset of version 1, which holds all positions itself. Only 0.3.0 wrote these. */
  static final class Inline extends StreamOffset {
    /** The position in each file of the input. */
    final List<InputPosition> files;

    /** The last positions of the files that have left the input during the batch. */
    final List<InputPosition> ended;

    private Inline(String json, JsonNode root) {
      super(json);
      this.files = positions(root.path("files"));
      this.ended = positions(root.path("ended"));
    }
  }

  /** An offset of version 2, whose size does not depend on the number of files. */
  static final class Logged extends StreamOffset {
    /** The absolute path of the input, without a scheme or an authority. */
    final String input;

    /** The value of the option {@code recordFormat}. */
    final String format;

    /** The name of the batch's entry in the {@link BatchLog}. */
    final String entry;

    /** The highest id of a file whose position was dropped, or 0. It never decreases. */
    final long forgotten;

    Logged(String input, String format, String entry, long forgotten) {
      super(
          JSON.createObjectNode()
              .put("version", 2)
              .put("input", input)
              .put("format", format)
              .put("entry", entry)
              .put("forgotten", forgotten)
              .toString());
      this.input = input;
      this.format = format;
      this.entry = entry;
      this.forgotten = forgotten;
    }
  }

  static StreamOffset parse(String json) {
    String problem = "the checkpoint has an offset that is not one of this version's OnceFS source";
    try {
      JsonNode root = JSON.readTree(json);
      int version = root.path("version").asInt();
      if (version == 1 && root.path("files").isArray()) {
        return new Inline(json, root);
      } else if (version == 2 && root.path("entry").isTextual()) {
        return new Logged(
            root.path("input").asText(),
            root.path("format").asText(),
            root.path("entry").asText(),
            root.path("forgotten").asLong());
      }
      throw new IllegalArgumentException(problem);
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(problem, malformed);
    }
  }

  static List<InputPosition> positions(JsonNode texts) {
    List<InputPosition> positions = new ArrayList<>();
    texts.forEach(each -> positions.add(InputPosition.parse(each.asText())));
    return positions;
  }

  @Override
  public final String json() {
    return json;
  }
}
