package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.eclipse.jetty.ee10.servlet.HttpOutput;
import org.eclipse.jetty.ee10.servlet.ServletApiResponse;

/**
 * A response that sends the headers of an object as they were stored, in UTF-8, and its content in
 * large writes.
 */
final class ObjectResponse extends HttpServletResponseWrapper {
  /** Each thread keeps a direct buffer as large as its largest write. */
  private static final int WRITE_BYTES_MAX = 256 << 10;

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

  /**
   * Returns the stream for the content. Jetty's own would make one system call for every 32 KiB of
   * an array.
   */
  OutputStream body() throws IOException {
    HttpOutput socket = (HttpOutput) getOutputStream();
    return new FilterOutputStream(socket) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += WRITE_BYTES_MAX) {
          socket.write(
              ByteBuffer.wrap(bytes, offset + done, Math.min(WRITE_BYTES_MAX, length - done)));
        }
      }
    };
  }
}
