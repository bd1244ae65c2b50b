package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request whose header values are read as UTF-8, and whose parameters come from the query alone.
 * Jetty reads values as Latin-1, and refuses to return parameters if the content type names a
 * charset that Java does not know.
 */
final class DecodedRequest extends HttpServletRequestWrapper {
  private final Map<String, String> parameters;

  DecodedRequest(HttpServletRequest http, Map<String, String> parameters) {
    super(http);
    this.parameters = parameters;
  }

  /** A value that is not UTF-8 stays Latin-1, which some HTTP libraries send. */
  private static String decode(String value) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1))).toString();
    } catch (CharacterCodingException latin) {
      return value;
    }
  }

  @Override
  public @Nullable String getHeader(String name) {
    String value = super.getHeader(name);
    return value == null ? null : decode(value);
  }

  @Override
  public Enumeration<String> getHeaders(String name) {
    return Collections.enumeration(
        Collections.list(super.getHeaders(name)).stream().map(DecodedRequest::decode).toList());
  }

  @Override
  public @Nullable String getContentType() {
    return getHeader("content-type");
  }

  @Override
  public @Nullable String getParameter(String name) {
    return parameters.get(name);
  }

  @Override
  public Enumeration<String> getParameterNames() {
    return Collections.enumeration(parameters.keySet());
  }
}
