package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import org.eclipse.jetty.ee10.servlet.ServletApiResponse;

/** A response that sends the headers of an object as they were stored, in UTF-8. */
final class ObjectResponse extends HttpServletResponseWrapper {
  ObjectResponse(HttpServletResponse response) {
    super(response);
  }

  /** Jetty writes one byte for each character. */
  private static String encode(String value) {
    return new String(value.getBytes(UTF_8), ISO_8859_1);
  }

  @Override
  public void addHeader(String name, String value) {
    super.addHeader(name, encode(value));
  }

  /** Sets the header below Jetty's servlet layer, which would respell the value. */
  @Override
  public void setContentType(String type) {
    ((ServletApiResponse) getResponse())
        .getServletChannel()
        .getServletContextResponse()
        .getWrapped()
        .getHeaders()
        .put("Content-Type", encode(type));
  }
}
