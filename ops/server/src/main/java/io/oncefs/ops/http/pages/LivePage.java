package io.oncefs.ops.http.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.view.NodeView;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/** The status page. It holds no data itself, and asks the JSON routes every second. */
final class LivePage implements Page {
  private final String html;

  LivePage(NodeView node) {
    this.html = template().replace("{{kind}}", node.kind());
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    return HttpResponse.html(html);
  }

  private static String template() {
    try (InputStream in = LivePage.class.getResourceAsStream("live.html")) {
      if (in == null) {
        throw new IllegalStateException("live.html is missing from this build");
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
