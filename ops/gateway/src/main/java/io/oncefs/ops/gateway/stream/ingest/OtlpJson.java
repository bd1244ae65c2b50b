package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.stream.StreamError;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads OTLP's JSON encoding. */
final class OtlpJson {
  /** Each level of nesting scans its content again. This bounds the time for all levels. */
  private static final long SCANNED_BYTES_MAX = 1L << 30;

  private static final int SCALAR_BYTES_MAX = 64;
  private static final List<String> SEVERITIES =
      List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");
  private static final Pattern SEVERITY = Pattern.compile("SEVERITY_NUMBER_([A-Z]+)([2-4])?");

  private final byte[] body;
  private final JsonScanner scanner;
  private long scannedBytes;

  OtlpJson(byte[] body) {
    this.body = body;
    this.scanner = new JsonScanner(body);
  }

  /** Whether an object that may be invalid begins as an OTLP request of any kind does. */
  boolean beginsRequest(int from) {
    int first = skipBlanks(from + 1);
    return scanner.has(from, body.length, '{')
        && (isName(first, OtlpField.RESOURCE_LOGS.jsonName) || isOtherSignal(first));
  }

  private boolean isOtherSignal(int name) {
    return isName(name, "resourceSpans") || isName(name, "resourceMetrics");
  }

  /**
   * Returns the request that a valid value is, or null if it is other JSON. A request is an object
   * that begins with {@code resourceLogs}.
   *
   * @param expected whether the URL is that of OTLP. The object may then also be empty, or begin
   *     with an unknown field.
   */
  @Nullable OtlpValue request(int from, int to, boolean expected) throws IOException {
    if (body[from] != '{') {
      return null;
    }
    int first = skipBlanks(from + 1);
    if (isOtherSignal(first)) {
      throw new OtlpFault("OTLP traces and metrics are not supported; send only logs");
    } else if (expected && isName(first, "resource_logs")) {
      throw new OtlpFault("OTLP in JSON needs the name resourceLogs");
    }
    return beginsRequest(from) || (expected && (body[first] == '}' || hasLogs(first, to)))
        ? new View(OtlpField.RESOURCE_LOGS, from, to)
        : null;
  }

  /** Whether a valid object has a log record where a request has them. */
  boolean hasRecords(int from, int to) throws IOException {
    AtomicBoolean found = new AtomicBoolean();
    try {
      new View(OtlpField.RESOURCE_LOGS, from, to)
          .forElements(
              OtlpField.RESOURCE_LOGS,
              resource ->
                  resource.forElements(
                      OtlpField.SCOPE_LOGS,
                      scope -> scope.forElements(OtlpField.LOG_RECORDS, any -> found.set(true))));
    } catch (OtlpFault otherShape) {
      // Only the records before the fault count.
    }
    return found.get();
  }

  private boolean hasLogs(int firstName, int objectEnd) throws IOException {
    int name = firstName;
    while (name < objectEnd - 1 && !isName(name, OtlpField.RESOURCE_LOGS.jsonName)) {
      name = skipSeparator(valueEnd(skipSeparator(valueEnd(name))));
    }
    return name < objectEnd - 1;
  }

  private boolean isName(int at, String name) {
    return scanner.has(at + name.length() + 1, body.length, '"')
        && scanner.literal(at + 1, body.length, name) >= 0;
  }

  private int skipBlanks(int from) {
    return scanner.skipBlanks(from, body.length);
  }

  /** Skips the comma, colon or bracket after a value, and the white space around it. */
  private int skipSeparator(int from) {
    return skipBlanks(skipBlanks(from) + 1);
  }

  private int valueEnd(int from) throws IOException {
    int end = scanner.valueEnd(from, body.length);
    if (end < 0) {
      // An earlier scan has skipped this part, because it is too deep.
      throw invalid();
    }
    scannedBytes += end - from;
    if (scannedBytes > SCANNED_BYTES_MAX) {
      throw StreamError.badRequest("the values are nested too deeply for a body of this size");
    }
    return end;
  }

  static OtlpFault invalid() {
    return new OtlpFault("the OTLP request is not valid JSON");
  }

  /** A range of the body that is a valid JSON value. */
  private final class View implements OtlpValue {
    private final OtlpField field;
    private final int from;
    private final int to;

    View(OtlpField field, int from, int to) {
      this.field = field;
      this.from = from;
      this.to = to;
    }

    @Override
    public OtlpField field() {
      return field;
    }

    @Override
    public boolean forFields(List<OtlpField> fields, Visitor visitor) throws IOException {
      require('{');
      boolean hasOthers = false;
      int name = skipBlanks(from + 1);
      while (name < to - 1) {
        // Skipping these as unknown fields would drop all records.
        if (isName(name, "scope_logs")
            || isName(name, "log_records")
            || isName(name, "instrumentationLibraryLogs")) {
          throw new OtlpFault("OTLP in JSON needs the names scopeLogs and logRecords");
        }
        int start = skipSeparator(valueEnd(name));
        int end = valueEnd(start);
        boolean isRead = body[start] == 'n';
        for (OtlpField each : fields) {
          if (!isRead && isName(name, each.jsonName)) {
            visitor.visit(new View(each, start, end));
            isRead = true;
          }
        }
        hasOthers |= !isRead;
        name = skipSeparator(end);
      }
      return hasOthers;
    }

    @Override
    public boolean forElements(OtlpField repeated, Visitor visitor) throws IOException {
      return forFields(List.of(repeated), array -> ((View) array).visitArray(visitor));
    }

    @Override
    public boolean hasMisplacedLevel(OtlpField own) throws IOException {
      return read(
              List.of(
                  OtlpField.RESOURCE_LOGS,
                  OtlpField.SCOPE_LOGS,
                  OtlpField.LOG_RECORDS,
                  OtlpField.BODY))
          .values()
          .keySet()
          .stream()
          .anyMatch(each -> each != own);
    }

    @Override
    public void writeOriginal(JsonOutput out) throws IOException {
      out.writeBase64(body, from, to);
    }

    @Override
    public void writeUnknown(JsonOutput out) throws IOException {
      // Readers refuse a whole log for one line that is too deep. The original is kept in any case.
      if (!scanner.isShallow(from, to, OtlpRecords.DEPTH_MAX)) {
        out.write("null");
      } else {
        out.writeValue(body, from, to);
      }
    }

    private void visitArray(Visitor visitor) throws IOException {
      require('[');
      int start = skipBlanks(from + 1);
      while (start < to - 1) {
        int end = valueEnd(start);
        visitor.visit(new View(field, start, end));
        start = skipSeparator(end);
      }
    }

    @Override
    public long number() throws OtlpFault {
      String text = scalar();
      try {
        if (field.type == OtlpField.Type.DOUBLE) {
          return Double.doubleToLongBits(Double.parseDouble(text));
        } else if (field.type == OtlpField.Type.BOOLEAN) {
          return switch (text) {
            case "true" -> 1;
            case "false" -> 0;
            default -> throw field.malformed();
          };
        }
        // The specification asks for a number, but Protobuf's own JSON printers write the name.
        Matcher named = SEVERITY.matcher(text);
        if (field == OtlpField.SEVERITY_NUMBER && named.matches()) {
          int level = SEVERITIES.indexOf(named.group(1));
          return level < 0 ? 0 : 4L * level + Long.parseLong(Objects.toString(named.group(2), "1"));
        }
        BigDecimal number = new BigDecimal(text);
        // A time keeps its lowest 64 bits, as in Protobuf. A huge exponent would take long to
        // expand.
        return field.type == OtlpField.Type.FIXED64
                && Math.abs((long) number.scale()) <= SCALAR_BYTES_MAX
            ? number.toBigIntegerExact().longValue()
            : number.longValueExact();
      } catch (NumberFormatException | ArithmeticException malformed) {
        throw field.malformed();
      }
    }

    /** The JavaScript SDK calls every whole number an integer, even 25e18. */
    @Override
    public OtlpValue widened() {
      if (field != OtlpField.INT_VALUE) {
        return this;
      }
      try {
        var _ = number();
        return this;
      } catch (OtlpFault noLong) {
        return new View(OtlpField.DOUBLE_VALUE, from, to);
      }
    }

    /** Returns a short value without its quotes, which are optional for numbers. */
    private String scalar() throws OtlpFault {
      if (to - from > SCALAR_BYTES_MAX) {
        throw field.malformed();
      }
      int quotes = body[from] == '"' ? 1 : 0;
      return new String(body, from + quotes, to - from - 2 * quotes, UTF_8);
    }

    @Override
    public boolean isEmpty() {
      return body[from] == '"' && to - from == 2;
    }

    @Override
    public void writeText(JsonOutput out) throws IOException {
      require('"');
      if (field.type == OtlpField.Type.ID && scalar().chars().allMatch(HexFormat::isHexDigit)) {
        out.write("\"" + scalar().toLowerCase(Locale.ROOT) + "\"");
      } else {
        out.writeValue(body, from, to);
      }
    }

    private void require(char first) throws OtlpFault {
      if (body[from] != first) {
        throw field.malformed();
      }
    }
  }
}
