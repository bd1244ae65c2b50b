package io.oncefs.ops.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;

/** Holds the status, content type and body of an admin HTTP response. */
public record HttpResponse(int status, String contentType, String body) {
  private static final ObjectMapper JSON = new ObjectMapper();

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
