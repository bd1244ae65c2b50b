package io.oncefs.ops.gateway.stream.ingest;

/** The fields of OTLP's messages for logs, with their numbers and JSON names. */
enum OtlpField {
  // ExportLogsServiceRequest
  RESOURCE_LOGS(1, "resourceLogs", Type.MESSAGE),
  // ResourceLogs and Resource
  RESOURCE(1, "resource", Type.MESSAGE),
  SCOPE_LOGS(2, "scopeLogs", Type.MESSAGE),
  SCHEMA_URL(3, "schemaUrl", Type.STRING),
  RESOURCE_ATTRIBUTES(1, "attributes", Type.MESSAGE),
  RESOURCE_DROPPED_COUNT(2, "droppedAttributesCount", Type.INTEGER),
  ENTITY_REFS(3, "entityRefs", Type.MESSAGE),
  // ScopeLogs and InstrumentationScope
  SCOPE(1, "scope", Type.MESSAGE),
  LOG_RECORDS(2, "logRecords", Type.MESSAGE),
  SCOPE_NAME(1, "name", Type.STRING),
  SCOPE_VERSION(2, "version", Type.STRING),
  SCOPE_ATTRIBUTES(3, "attributes", Type.MESSAGE),
  SCOPE_DROPPED_COUNT(4, "droppedAttributesCount", Type.INTEGER),
  // LogRecord
  TIME(1, "timeUnixNano", Type.FIXED64),
  SEVERITY_NUMBER(2, "severityNumber", Type.INTEGER),
  SEVERITY_TEXT(3, "severityText", Type.STRING),
  BODY(5, "body", Type.MESSAGE),
  ATTRIBUTES(6, "attributes", Type.MESSAGE),
  DROPPED_ATTRIBUTES_COUNT(7, "droppedAttributesCount", Type.INTEGER),
  FLAGS(8, "flags", Type.FIXED32),
  TRACE_ID(9, "traceId", Type.ID),
  SPAN_ID(10, "spanId", Type.ID),
  OBSERVED_TIME(11, "observedTimeUnixNano", Type.FIXED64),
  EVENT_NAME(12, "eventName", Type.STRING),
  // KeyValue
  KEY(1, "key", Type.STRING),
  VALUE(2, "value", Type.MESSAGE),
  // AnyValue
  STRING_VALUE(1, "stringValue", Type.STRING),
  BOOL_VALUE(2, "boolValue", Type.BOOLEAN),
  INT_VALUE(3, "intValue", Type.INTEGER),
  DOUBLE_VALUE(4, "doubleValue", Type.DOUBLE),
  ARRAY_VALUE(5, "arrayValue", Type.MESSAGE),
  KVLIST_VALUE(6, "kvlistValue", Type.MESSAGE),
  BYTES_VALUE(7, "bytesValue", Type.BYTES),
  // ArrayValue and KeyValueList
  VALUES(1, "values", Type.MESSAGE);

  /** The type of a field. In JSON, bytes are written in Base64 and an id in hexadecimal. */
  enum Type {
    MESSAGE,
    STRING,
    BYTES,
    ID,
    BOOLEAN,
    INTEGER,
    FIXED32,
    FIXED64,
    DOUBLE
  }

  final int number;
  final String jsonName;
  final Type type;

  OtlpField(int number, String jsonName, Type type) {
    this.number = number;
    this.jsonName = jsonName;
    this.type = type;
  }

  OtlpFault malformed() {
    return new OtlpFault(
        "the OTLP field " + jsonName + " is malformed; only OTLP logs are supported");
  }
}
