package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the keys of one OTLP record, resource or scope, and makes those of each object distinct.
 * Table readers refuse a whole log if one object has a name twice.
 */
final class MemberNames {
  private static final JsonMapper JACKSON = new JsonMapper();

  /** The keys are held in memory. */
  private static final int BYTES_MAX = 1 << 20;

  private static final int OVERHEAD_BYTES = 16;

  private int bytesLeft = BYTES_MAX;
  private boolean replaced;

  /** Whether invalid text in a key has become U+FFFD. */
  boolean hasReplaced() {
    return replaced;
  }

  /** Returns the text of a key, which is empty if the key is missing. */
  String read(@Nullable OtlpValue key) throws IOException {
    JsonOutput.Buffer buffer = new JsonOutput.Buffer("a key", BYTES_MAX);
    if (key == null) {
      buffer.write("\"\"");
    } else {
      key.writeText(buffer);
    }
    replaced |= buffer.replacements() > 0;
    byte[] bytes = buffer.toBytes();
    bytesLeft -= OVERHEAD_BYTES + bytes.length;
    if (bytesLeft < 0) {
      throw new OtlpFault(413, "the keys of a record have at most " + BYTES_MAX + " bytes");
    }
    String json = new String(bytes, UTF_8);
    return json.indexOf('\\') < 0
        ? json.substring(1, json.length() - 1)
        : JACKSON.readValue(json, String.class);
  }

  /**
   * Returns the keys in their order. The last of equal keys keeps its name, as OpenTelemetry
   * specifies. The earlier ones get the suffixes _1, _2 and so on, so that no value is lost.
   */
  static Deque<String> distinct(List<String> keys) {
    Map<String, Integer> remaining = new HashMap<>();
    keys.forEach(each -> remaining.merge(each, 1, Integer::sum));
    Map<String, Integer> suffixes = new HashMap<>();
    Deque<String> names = new ArrayDeque<>(keys.size());
    for (String key : keys) {
      String name = key;
      if (remaining.merge(key, -1, Integer::sum) > 0) {
        while (remaining.containsKey(name)) {
          name = key + "_" + suffixes.merge(key, 1, Integer::sum);
        }
      }
      names.add(name);
    }
    return names;
  }
}
