package io.oncefs.ops.cli.command;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;

/**
 * Serializes the JSON output of commands. It is a separate class so that tables do not load
 * Jackson.
 */
final class Json {
  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  private static final ObjectWriter LIST =
      MAPPER.writer().without(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

  private Json() {}

  static String document(Object document) {
    try {
      return MAPPER.writeValueAsString(document);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not a JSON document: " + document.getClass(), e);
    }
  }

  /** Starts a list whose elements are written one by one. Closing it leaves the writer open. */
  static SequenceWriter list(Writer to) {
    try {
      return LIST.writeValuesAsArray(to);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Formats an object on one line. */
  static String line(List<String> names, Object... values) {
    ObjectNode object = MAPPER.createObjectNode();
    for (int i = 0; i < values.length; i++) {
      object.putPOJO(names.get(i), values[i]);
    }
    return object.toString();
  }
}
