package io.oncefs.ops.gateway.stream.ingest;

import java.io.IOException;

/**
 * Divides a body of JSON or text into records. What is not a JSON object becomes the message of
 * one, because table readers fail on any other line.
 */
final class TextRecords {
  private static final String MESSAGE = "{\"message\":";
  private static final byte[] END = {'}'};

  /** Takes the range of a record. */
  private interface Visitor {
    void visit(int from, int to) throws IOException;
  }

  private final byte[] body;
  private final JsonScanner scanner;
  private final LineOutput out;

  private final Conversion conversion;
  private final OtlpJson otlp;
  private boolean hadOtlp;

  TextRecords(byte[] body, Conversion conversion, LineOutput out) {
    this.body = body;
    this.scanner = new JsonScanner(body);
    this.conversion = conversion;
    this.otlp = new OtlpJson(body);
    this.out = out;
  }

  /** Writes all records, and returns whether the body had an OTLP request. */
  boolean write() throws IOException {
    boolean mayBeIndented =
        conversion.format() == BodyFormat.JSON
            || (conversion.otlpUrl() && otlp.beginsRequest(firstValue()));
    if (mayBeIndented && divide((from, to) -> {})) {
      boolean _ = divide(this::writeRecord);
    } else {
      writeLines();
    }
    return hadOtlp;
  }

  private int firstValue() {
    return skipBlanks(scanner.skipMark(0, body.length));
  }

  private boolean mayHaveOtlp() {
    return conversion.format() == BodyFormat.JSON || conversion.otlpUrl();
  }

  /** Whether a line begins an OTLP request of several lines, which are no records. */
  private boolean beginsIndentedRequest(int from, int to) {
    int start = scanner.skipBlanks(from, to);
    return start < to && otlp.beginsRequest(start) && skipBlanks(start + 1) > to;
  }

  /** Writes a record for each line that is not blank. */
  private void writeLines() throws IOException {
    int start = 0;
    while (start < body.length) {
      int end = lineEnd(start);
      int from = scanner.skipMark(start, end);
      if (mayHaveOtlp() && beginsIndentedRequest(from, end)) {
        throw OtlpJson.invalid().refusal();
      }
      writeRecord(from, end > start && body[end - 1] == '\r' ? end - 1 : end);
      start = end + 1;
    }
  }

  private int lineEnd(int from) {
    for (int at = from; at < body.length; at++) {
      if (body[at] == '\n') {
        return at;
      }
    }
    return body.length;
  }

  /** Returns whether the whole body is one array, or a series of objects. */
  private boolean divide(Visitor visitor) throws IOException {
    int at = firstValue();
    if (has(at, '[')) {
      return divideArray(skipBlanks(at + 1), visitor);
    }
    while (has(at, '{')) {
      int end = valueEnd(at);
      if (end < 0) {
        return false;
      }
      visitor.visit(at, end);
      at = skipBlanks(end);
    }
    return at == body.length;
  }

  private boolean divideArray(int first, Visitor visitor) throws IOException {
    int at = first;
    while (!has(at, ']')) {
      // One invalid object, for example with a NaN, must not turn the whole array into a string.
      int end = has(at, '{') ? scanner.bracketsEnd(at, body.length) : valueEnd(at);
      if (end < 0) {
        return false;
      }
      visitor.visit(at, end);
      at = skipBlanks(end);
      if (has(at, ',')) {
        at = skipBlanks(at + 1);
      } else if (!has(at, ']')) {
        return false;
      }
    }
    return skipBlanks(at + 1) == body.length;
  }

  private void writeRecord(int from, int to) throws IOException {
    int start = scanner.skipBlanks(from, to);
    if (start == to) {
      return;
    }
    boolean sentAsJson = conversion.format() != BodyFormat.TEXT;
    int end = sentAsJson || body[start] == '{' ? scanner.valueEnd(start, to) : JsonScanner.INVALID;
    boolean valid = end >= 0 && scanner.skipBlanks(end, to) == to;
    if (mayHaveOtlp() && writeIfOtlp(start, valid ? end : JsonScanner.INVALID, to)) {
      hadOtlp = true;
      return;
    }
    int replacements = out.replacements();
    if (!valid || scanner.wasTooDeep()) {
      beginMessage(from, to);
      if (sentAsJson) {
        out.countInvalid();
      }
    } else if (body[start] == '{') {
      writeValue(start, end - 1);
    } else if (body[start] == '"') {
      out.write(MESSAGE);
      writeValue(start, end);
    } else {
      beginMessage(start, end);
    }
    if (out.replacements() != replacements) {
      out.write(",\"" + JsonOutput.ORIGINAL + "\":");
      out.writeBase64(body, from, to);
    }
    out.write(END);
    out.endRecord();
  }

  /**
   * Writes the records of a value if it is an OTLP request, and returns whether it is.
   *
   * @param end negative if the value is invalid
   * @param to the end of the line or element that has the value
   */
  private boolean writeIfOtlp(int start, int end, int to) throws IOException {
    if (!conversion.otlpUrl()) {
      // One of several values may be an ordinary record that only begins like a request.
      boolean isRequest =
          otlp.beginsRequest(start)
              && ((skipBlanks(to) == body.length && start == firstValue())
                  || (end >= 0 && otlp.hasRecords(start, end)));
      if (!isRequest) {
        return false;
      }
    }
    try {
      if (end < 0 && otlp.beginsRequest(start)) {
        throw OtlpJson.invalid();
      }
      OtlpValue request = end < 0 ? null : otlp.request(start, end, conversion.otlpUrl());
      if (request != null) {
        OtlpRecords.write(request, out);
      }
      return request != null;
    } catch (OtlpFault fault) {
      out.reject(fault);
      return true;
    }
  }

  private void writeValue(int from, int to) throws IOException {
    if (scanner.wasVerbatim()) {
      out.write(body, from, to);
    } else {
      out.writeValue(body, from, to);
    }
  }

  private void beginMessage(int from, int to) throws IOException {
    out.write(MESSAGE);
    out.writeString(body, from, to);
  }

  private int valueEnd(int from) {
    return scanner.valueEnd(from, body.length);
  }

  private int skipBlanks(int from) {
    return scanner.skipBlanks(from, body.length);
  }

  private boolean has(int at, char character) {
    return scanner.has(at, body.length, character);
  }
}
