package io.oncefs.ops.gateway.stream.ingest;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message or the value of a field, in either encoding of OTLP. It is a view of the body, because
 * a tree of objects could take fifty times as much memory.
 */
interface OtlpValue {
  /** Takes one occurrence of a field. */
  interface Visitor {
    void visit(OtlpValue value) throws IOException;
  }

  /** Returns the field that has this value. */
  OtlpField field();

  /**
   * Visits the named fields of a message in the order of the body. A repeated one may be visited as
   * a whole.
   *
   * @return whether the message has any other field
   */
  boolean forFields(List<OtlpField> fields, Visitor visitor) throws IOException;

  /**
   * Visits the elements of a repeated field, and returns whether the message has any other field.
   */
  boolean forElements(OtlpField repeated, Visitor visitor) throws IOException;

  /** Returns an integer, 0 or 1 for a boolean, or the bits of a double. */
  long number() throws IOException;

  /** Returns this value, or a double if it is an integer that does not fit 64 bits. */
  default OtlpValue widened() {
    return this;
  }

  /** Whether a string, bytes or an id has no content. */
  boolean isEmpty();

  /** Writes a string, bytes or an id as a JSON string. */
  void writeText(JsonOutput out) throws IOException;

  /** Whether a message has a field with the name of a level other than its own. */
  default boolean hasMisplacedLevel(OtlpField own) throws IOException {
    return false;
  }

  /** Writes the value as it was sent, in Base64. */
  void writeOriginal(JsonOutput out) throws IOException;

  /** Writes a message of unknown fields as the JSON object that it is, or else as null. */
  void writeUnknown(JsonOutput out) throws IOException;

  /**
   * Some of the fields of a message.
   *
   * @param hasOthers whether the message has further fields
   */
  record Fields(Map<OtlpField, OtlpValue> values, boolean hasOthers) {
    @Nullable OtlpValue get(OtlpField field) {
      return values.get(field);
    }
  }

  /** Returns those of the named fields that a message has. */
  default Fields read(List<OtlpField> fields) throws IOException {
    Map<OtlpField, OtlpValue> values = new EnumMap<>(OtlpField.class);
    boolean hasOthers = forFields(fields, each -> values.put(each.field(), each));
    return new Fields(values, hasOthers);
  }
}
