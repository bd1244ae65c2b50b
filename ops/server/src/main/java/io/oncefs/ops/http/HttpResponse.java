package io.oncefs.ops.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.common.Slice;
import java.util.Map;

/** Holds the status, content type and body of an admin HTTP response. */
public record HttpResponse(int status, String contentType, Slice content) {
  /** The type of stored bytes, which a browser must save and never display or run. */
  static final String ATTACHMENT = "application/octet-stream";

  private static final ObjectMapper JSON = new ObjectMapper();

  public HttpResponse(int status, String contentType, String body) {
    this(status, contentType, Slice.of(body.getBytes(UTF_8)));
  }

  /** Returns the content as text. */
  public String body() {
    return new String(content.toBytes(), UTF_8);
  }

  /** Returns bytes of a user's file. */
  public static HttpResponse attachment(Slice content) {
    return new HttpResponse(200, ATTACHMENT, content);
  }

  /** Serializes a document of records, maps, lists, numbers and strings. */
  public static HttpResponse json(int status, Object document) {
    try {
      String body = JSON.writerWithDefaultPrettyPrinter().writeValueAsString(document);
      return new HttpResponse(status, "application/json", body);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not a JSON document: " + document.getClass(), e);
    }
  }

  public static HttpResponse text(int status, String text) {
    return new HttpResponse(status, "text/plain; charset=utf-8", text);
  }

  public static HttpResponse html(String page) {
    return new HttpResponse(200, "text/html; charset=utf-8", page);
  }

  public static HttpResponse failure(int status, String code, String message) {
    return json(status, Map.of("error", Map.of("code", code, "message", message)));
  }
}
