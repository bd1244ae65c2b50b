package io.oncefs.ops.gateway.stream.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.stream.ContentType;
import io.oncefs.ops.gateway.stream.Framing;
import io.oncefs.ops.gateway.stream.JsonLines;
import io.oncefs.ops.gateway.stream.Piece;
import io.oncefs.ops.gateway.stream.StreamError;
import io.oncefs.runtime.Host;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Encodes pieces as responses and as server-sent events. */
final class PieceResponses {
  private static final long CURSOR_EPOCH_MILLIS =
      Instant.parse("2024-10-09T00:00:00Z").toEpochMilli();
  private static final long CURSOR_INTERVAL_MILLIS = 20_000;
  private static final int CURSOR_JITTER_INTERVALS = 180;

  private PieceResponses() {}

  /** Returns a cursor above the client's, which keeps a cache from repeating an empty answer. */
  static long cursorAfter(@Nullable String sent, Host host) {
    long current = (host.clock().wallMillis() - CURSOR_EPOCH_MILLIS) / CURSOR_INTERVAL_MILLIS;
    long previous = sent != null && sent.matches("[0-9]{1,18}") ? Long.parseLong(sent) : -1;
    return previous < current
        ? current
        : previous + 1 + host.entropy().nextInt(CURSOR_JITTER_INTERVALS);
  }

  /** Sets the headers that say where the reader is. */
  static Exchange locate(Exchange exchange, Piece piece) {
    return exchange
        .header(Exchange.NEXT_OFFSET, piece.next)
        .flag("Stream-Up-To-Date", piece.upToDate)
        .flag(Exchange.CLOSED, piece.closed);
  }

  /** Sends a piece as the whole response, unless the client has it. */
  static void send(Exchange exchange, ContentType type, Piece piece) throws StreamError {
    if (!"now".equals(exchange.request.parameter("offset"))) {
      String tag =
          "\""
              + piece.start
              + ":"
              + piece.next.position()
              + (piece.next.revision() == 0 ? "" : ":" + piece.next.revision())
              + (piece.closed ? ":c" : piece.upToDate ? ":u" : "")
              + "\"";
      // Files can be cut and deleted, so a cache must always ask.
      exchange.header("ETag", tag).header("Cache-Control", "private, no-cache");
      if (exchange.http.getHeaders().getValuesList("If-None-Match").stream()
          .anyMatch(each -> each.contains(tag))) {
        locate(exchange, piece).send(304);
        return;
      }
    }
    locate(exchange, piece)
        .header("Content-Type", type.text())
        .header("Content-Disposition", "attachment")
        .send(200, type.isJson() ? JsonLines.toArray(piece.bytes) : piece.bytes);
  }

  /** Sets the headers of a response with events. */
  static void beginEvents(Exchange exchange, Framing framing) {
    exchange
        .header("Content-Type", "text/event-stream")
        .header("Cache-Control", "no-cache, no-store")
        // Asks nginx not to buffer the events.
        .header("X-Accel-Buffering", "no")
        .header("Stream-SSE-Data-Encoding", framing == Framing.BYTES ? "base64" : null);
  }

  /**
   * Returns a piece's data event, if it has bytes, and its control event.
   *
   * @param withIds whether each event has the offset after it as its id
   */
  static byte[] events(Piece piece, ContentType type, long cursor, boolean withIds) {
    String id = withIds ? "id: " + piece.next + "\n" : "";
    ByteArrayOutputStream events = new ByteArrayOutputStream(piece.bytes.length + 192);
    if (piece.bytes.length > 0) {
      events.writeBytes("event: data\n".getBytes(UTF_8));
      writeData(
          events,
          switch (Framing.of(type, true)) {
            case BYTES -> Base64.getEncoder().encode(piece.bytes);
            case TEXT, SINGLE_BYTE_TEXT -> new String(piece.bytes, type.charset()).getBytes(UTF_8);
            case LINES -> JsonLines.toArray(piece.bytes);
          });
      events.writeBytes((id + "\n").getBytes(UTF_8));
    }
    String control =
        "event: control\ndata:{\"streamNextOffset\":\""
            + piece.next
            + "\""
            + (piece.closed ? ",\"streamClosed\":true" : ",\"streamCursor\":\"" + cursor + "\"")
            + (piece.upToDate ? ",\"upToDate\":true" : "")
            + "}\n"
            + id
            + "\n";
    events.writeBytes(control.getBytes(UTF_8));
    return events.toByteArray();
  }

  /** Gives every line its own field, so that no text can end the event or begin another. */
  private static void writeData(ByteArrayOutputStream events, byte[] text) {
    byte[] field = "data:".getBytes(UTF_8);
    int start = 0;
    while (start <= text.length) {
      int end = start;
      while (end < text.length && text[end] != '\n' && text[end] != '\r') {
        end++;
      }
      events.writeBytes(field);
      if (end > start && text[start] == ' ') {
        // Readers remove one space after the colon.
        events.write(' ');
      }
      events.write(text, start, end - start);
      events.write('\n');
      start = end + (end + 1 < text.length && text[end] == '\r' && text[end + 1] == '\n' ? 2 : 1);
    }
  }
}
