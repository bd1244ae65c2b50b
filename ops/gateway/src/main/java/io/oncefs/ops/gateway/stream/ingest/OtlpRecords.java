package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes each log record of an OTLP request as one JSON object, with its resource and its scope. A
 * fault leaves out the smallest part that has it, which is usually one record.
 *
 * <p>If a record, a resource or a scope has unknown fields or invalid text, the line also has it as
 * it was sent. So nothing is dropped without a report.
 */
final class OtlpRecords {
  static final int DEPTH_MAX = 100;

  /** The resource and the scope are held in memory, and repeated in every line. */
  private static final int SHARED_BYTES_MAX = 256 << 10;

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** All times have nine decimals, so that they sort as text. */
  private static final DateTimeFormatter TIME_FORMAT =
      new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);

  private static final List<OtlpField> OF_RECORD =
      List.of(
          OtlpField.TIME,
          OtlpField.OBSERVED_TIME,
          OtlpField.SEVERITY_TEXT,
          OtlpField.SEVERITY_NUMBER,
          OtlpField.EVENT_NAME,
          OtlpField.BODY,
          OtlpField.ATTRIBUTES,
          OtlpField.TRACE_ID,
          OtlpField.SPAN_ID,
          OtlpField.FLAGS,
          OtlpField.DROPPED_ATTRIBUTES_COUNT);
  private static final List<OtlpField> OF_VALUE =
      List.of(
          OtlpField.STRING_VALUE,
          OtlpField.BOOL_VALUE,
          OtlpField.INT_VALUE,
          OtlpField.DOUBLE_VALUE,
          OtlpField.ARRAY_VALUE,
          OtlpField.KVLIST_VALUE,
          OtlpField.BYTES_VALUE);

  private final JsonOutput out;
  private final MemberNames names = new MemberNames();

  /** Whether the current object or array has a member, so that the next one needs a comma. */
  private boolean needsComma;

  private final int earlierReplacements;
  private boolean skippedFields;

  private OtlpRecords(JsonOutput out, boolean needsComma) {
    this.out = out;
    this.earlierReplacements = out.replacements();
    this.needsComma = needsComma;
  }

  /**
   * The members that a resource and a scope add to each of their records.
   *
   * @param fault why those records cannot be stored; null if they can
   * @param hasOthers whether it has unknown fields, which only those records keep
   */
  @SuppressWarnings("ArrayRecordComponent") // These are never compared.
  private record Shared(byte[] members, @Nullable OtlpFault fault, boolean hasOthers) {}

  /** Writes the members of a resource or a scope. */
  private interface Members {
    void write(OtlpRecords to) throws IOException;
  }

  static void write(OtlpValue request, LineOutput lines) throws IOException {
    try {
      forEach(
          request,
          OtlpField.RESOURCE_LOGS,
          lines,
          each -> writeResourceLogs(each, lines),
          request.read(List.of(OtlpField.RESOURCE_LOGS)).hasOthers());
    } catch (OtlpFault fault) {
      lines.reject(fault);
    }
  }

  /**
   * An element whose records cannot even be found counts as one rejected record. So does a message
   * whose unknown fields may hold records, as when a hand-written request lacks a level.
   *
   * @param hasOthers whether the owner, its resource or its scope has unknown fields
   */
  private static void forEach(
      OtlpValue owner,
      OtlpField repeated,
      LineOutput lines,
      OtlpValue.Visitor visitor,
      boolean hasOthers)
      throws IOException {
    long before = lines.seen();
    owner.forElements(
        repeated,
        each -> {
          try {
            visitor.visit(each);
          } catch (OtlpFault fault) {
            lines.reject(fault);
          }
        });
    if (hasOthers && (lines.seen() == before || owner.hasMisplacedLevel(repeated))) {
      lines.reject(
          new OtlpFault(
              "an OTLP message has unknown fields where "
                  + repeated.jsonName
                  + " belongs; records must be in resourceLogs, scopeLogs and logRecords"));
    }
  }

  private static Shared share(String what, Members members) throws IOException {
    JsonOutput.Buffer buffer = new JsonOutput.Buffer(what, SHARED_BYTES_MAX);
    try {
      OtlpRecords writer = new OtlpRecords(buffer, true);
      members.write(writer);
      return new Shared(buffer.toBytes(), null, writer.skippedFields);
    } catch (OtlpFault fault) {
      return new Shared(new byte[0], fault, true);
    }
  }

  private static void writeResourceLogs(OtlpValue logs, LineOutput lines) throws IOException {
    OtlpValue.Fields fields =
        logs.read(List.of(OtlpField.RESOURCE, OtlpField.SCOPE_LOGS, OtlpField.SCHEMA_URL));
    OtlpValue value = fields.get(OtlpField.RESOURCE);
    Shared resource =
        share(
            "a resource",
            to -> {
              if (value != null) {
                to.resource(value);
              }
            });
    forEach(
        logs,
        OtlpField.SCOPE_LOGS,
        lines,
        each -> writeScopeLogs(each, resource, lines),
        fields.hasOthers() || resource.hasOthers());
  }

  private static void writeScopeLogs(OtlpValue logs, Shared resource, LineOutput lines)
      throws IOException {
    OtlpValue.Fields fields =
        logs.read(List.of(OtlpField.SCOPE, OtlpField.LOG_RECORDS, OtlpField.SCHEMA_URL));
    OtlpValue value = fields.get(OtlpField.SCOPE);
    Shared scope =
        share(
            "a scope",
            to -> {
              if (value != null) {
                to.scope(value);
              }
            });
    forEach(
        logs,
        OtlpField.LOG_RECORDS,
        lines,
        each -> writeLine(each, List.of(resource, scope), lines),
        fields.hasOthers() || scope.hasOthers());
  }

  /** A line cannot be taken back, so a draft finds the faults first. */
  private static void writeLine(OtlpValue record, List<Shared> shared, LineOutput lines)
      throws IOException {
    for (Shared each : shared) {
      if (each.fault() != null) {
        throw each.fault();
      }
    }
    JsonOutput.Draft draft = new JsonOutput.Draft();
    new OtlpRecords(draft, false).logRecord(record);
    byte[] drafted = draft.toBytes();
    lines.write("{");
    if (drafted == null) {
      new OtlpRecords(lines, false).logRecord(record);
    } else {
      lines.write(drafted);
    }
    for (Shared each : shared) {
      lines.write(each.members());
    }
    lines.write("}");
    lines.endRecord();
  }

  private void resource(OtlpValue resource) throws IOException {
    read(
        resource,
        List.of(
            OtlpField.RESOURCE_ATTRIBUTES,
            OtlpField.RESOURCE_DROPPED_COUNT,
            OtlpField.ENTITY_REFS));
    attributes("resource", resource, OtlpField.RESOURCE_ATTRIBUTES);
    keepIfIncomplete("oncefs.resource_base64", resource);
  }

  private void scope(OtlpValue scope) throws IOException {
    OtlpValue.Fields fields =
        read(
            scope,
            List.of(
                OtlpField.SCOPE_NAME,
                OtlpField.SCOPE_VERSION,
                OtlpField.SCOPE_ATTRIBUTES,
                OtlpField.SCOPE_DROPPED_COUNT));
    text("scope_name", fields.get(OtlpField.SCOPE_NAME));
    text("scope_version", fields.get(OtlpField.SCOPE_VERSION));
    attributes("scope_attributes", scope, OtlpField.SCOPE_ATTRIBUTES);
    keepIfIncomplete("oncefs.scope_base64", scope);
  }

  /** Reads all known fields of a message, and notes whether it has others. */
  private OtlpValue.Fields read(OtlpValue message, List<OtlpField> known) throws IOException {
    OtlpValue.Fields fields = message.read(known);
    skippedFields |= fields.hasOthers();
    return fields;
  }

  /** Adds a message as it was sent, unless the members that were written have all of it. */
  private void keepIfIncomplete(String name, OtlpValue message) throws IOException {
    if (skippedFields || names.hasReplaced() || out.replacements() != earlierReplacements) {
      name(name);
      message.writeOriginal(out);
    }
  }

  /** Writes the members of a record. Except for the body, empty ones are left out. */
  private void logRecord(OtlpValue record) throws IOException {
    OtlpValue.Fields fields = read(record, OF_RECORD);
    long nanos = numberOf(fields.get(OtlpField.TIME));
    long observedNanos = numberOf(fields.get(OtlpField.OBSERVED_TIME));
    time("time", nanos == 0 ? observedNanos : nanos);
    time("observed_time", observedNanos);
    text("severity_text", fields.get(OtlpField.SEVERITY_TEXT));
    integer("severity_number", fields.get(OtlpField.SEVERITY_NUMBER));
    text("event_name", fields.get(OtlpField.EVENT_NAME));
    name("body");
    anyValue(fields.get(OtlpField.BODY), 0);
    attributes("attributes", record, OtlpField.ATTRIBUTES);
    integer("dropped_attributes_count", fields.get(OtlpField.DROPPED_ATTRIBUTES_COUNT));
    text("trace_id", fields.get(OtlpField.TRACE_ID));
    text("span_id", fields.get(OtlpField.SPAN_ID));
    integer("flags", fields.get(OtlpField.FLAGS));
    keepIfIncomplete(JsonOutput.ORIGINAL, record);
  }

  private static long numberOf(@Nullable OtlpValue value) throws IOException {
    return value == null ? 0 : value.number();
  }

  private void time(String name, long nanos) throws IOException {
    if (nanos != 0) {
      name(name);
      Instant time =
          Instant.ofEpochSecond(
              Long.divideUnsigned(nanos, NANOS_PER_SECOND),
              Long.remainderUnsigned(nanos, NANOS_PER_SECOND));
      out.write("\"" + TIME_FORMAT.format(time) + "\"");
    }
  }

  private void integer(String name, @Nullable OtlpValue value) throws IOException {
    long number = numberOf(value);
    if (number != 0) {
      name(name);
      out.write(Long.toString(number));
    }
  }

  private void text(String name, @Nullable OtlpValue value) throws IOException {
    if (value != null && !value.isEmpty()) {
      name(name);
      value.writeText(out);
    }
  }

  /** Writes attributes as an object, if there are any. */
  private void attributes(String name, OtlpValue owner, OtlpField repeated) throws IOException {
    Deque<String> keys = keysOf(owner, repeated);
    if (!keys.isEmpty()) {
      name(name);
      object(owner, repeated, keys, 0);
    }
  }

  private Deque<String> keysOf(OtlpValue owner, OtlpField repeated) throws IOException {
    List<String> keys = new ArrayList<>();
    owner.forElements(
        repeated,
        each -> keys.add(names.read(each.read(List.of(OtlpField.KEY)).get(OtlpField.KEY))));
    return MemberNames.distinct(keys);
  }

  /** Writes a list of keys and values, and returns whether its owner has other fields. */
  private boolean object(OtlpValue owner, OtlpField repeated, Deque<String> keys, int depth)
      throws IOException {
    open("{");
    boolean hasOthers =
        owner.forElements(
            repeated,
            each -> {
              separate();
              byte[] key = keys.remove().getBytes(UTF_8);
              out.writeString(key, 0, key.length);
              out.write(":");
              anyValue(
                  read(each, List.of(OtlpField.KEY, OtlpField.VALUE)).get(OtlpField.VALUE), depth);
            });
    close("}");
    return hasOthers;
  }

  private void anyValue(@Nullable OtlpValue any, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new OtlpFault("a value is nested more than " + DEPTH_MAX + " levels deep");
    }
    if (any == null) {
      out.write("null");
      return;
    }
    OtlpValue.Fields fields = read(any, OF_VALUE);
    if (fields.values().isEmpty()) {
      if (fields.hasOthers()) {
        any.writeUnknown(out);
      } else {
        out.write("null");
      }
      return;
    }
    skippedFields |= fields.values().size() > 1;
    OtlpValue value = fields.values().values().iterator().next().widened();
    switch (value.field()) {
      case BOOL_VALUE -> out.write(Boolean.toString(value.number() != 0));
      case INT_VALUE -> out.write(Long.toString(value.number()));
      case DOUBLE_VALUE -> {
        double number = Double.longBitsToDouble(value.number());
        out.write(Double.isFinite(number) ? Double.toString(number) : "\"" + number + "\"");
      }
      case ARRAY_VALUE -> {
        open("[");
        boolean hasOthers =
            value.forElements(
                OtlpField.VALUES,
                each -> {
                  separate();
                  anyValue(each, depth + 1);
                });
        skippedFields |= hasOthers;
        close("]");
      }
      case KVLIST_VALUE -> {
        boolean hasOthers =
            object(value, OtlpField.VALUES, keysOf(value, OtlpField.VALUES), depth + 1);
        skippedFields |= hasOthers;
      }
      default -> value.writeText(out);
    }
  }

  private void name(String name) throws IOException {
    separate();
    out.write("\"" + name + "\":");
  }

  private void separate() throws IOException {
    if (needsComma) {
      out.write(",");
    }
    needsComma = true;
  }

  private void open(String bracket) throws IOException {
    out.write(bracket);
    needsComma = false;
  }

  private void close(String bracket) throws IOException {
    out.write(bracket);
    needsComma = true;
  }
}
