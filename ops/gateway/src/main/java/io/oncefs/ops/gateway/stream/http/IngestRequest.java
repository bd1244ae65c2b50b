package io.oncefs.ops.gateway.stream.http;

import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.gateway.stream.ContentType;
import io.oncefs.ops.gateway.stream.Producer;
import io.oncefs.ops.gateway.stream.StreamError;
import io.oncefs.ops.gateway.stream.ingest.BodyFormat;
import io.oncefs.ops.gateway.stream.ingest.ContentEncoding;
import io.oncefs.ops.gateway.stream.ingest.Conversion;
import java.nio.charset.Charset;
import java.util.Objects;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * The path and the headers of {@code POST /.ingest/PATH}.
 *
 * @param path the path of the file, without OTLP's suffix
 * @param otlpSuffixes how often the URL ends with that suffix
 * @param charset null for a binary body
 */
record IngestRequest(
    String path,
    int otlpSuffixes,
    Conversion conversion,
    ContentEncoding encoding,
    @Nullable Charset charset,
    @Nullable Producer producer) {
  static final String PREFIX = "/.ingest";

  /** OTLP exporters add this to their endpoint, even if that ends with it already. */
  static final String OTLP_LOGS = "/v1/logs";

  private static final Pattern NEEDLESS_SLASHES = Pattern.compile("/(?=/*+$|/++v1(development)?/)");

  private static final Pattern OTHER_SIGNALS =
      Pattern.compile("/v1(development)?/(traces|metrics|profiles)$");

  /**
   * The URL is compared before it is decoded, so {@code /%2Eingest/} names an ordinary directory.
   */
  static boolean matches(Request http) {
    return http.getMethod().equals("POST") && hasPrefix(http);
  }

  static boolean hasPrefix(Request http) {
    return urlOf(http).startsWith(PREFIX + "/");
  }

  static boolean hasOtlpUrl(Request http) {
    return urlOf(http).endsWith(OTLP_LOGS);
  }

  static String urlOf(Request http) {
    String url = Objects.toString(http.getHttpURI().getPath(), "");
    // An endpoint may end with a slash, to which an exporter adds its suffix.
    return url.startsWith(PREFIX + "/")
        ? PREFIX + "/" + NEEDLESS_SLASHES.matcher(url.substring(PREFIX.length() + 1)).replaceAll("")
        : url;
  }

  static IngestRequest parse(Request http, StreamRequest request) throws StreamError {
    String url = urlOf(http);
    if (OTHER_SIGNALS.matcher(url).find()) {
      throw new StreamError(
          404, "OTLP traces, metrics and profiles are not supported; send only logs");
    } else if (http.getHeaders().stream()
        .anyMatch(each -> each.getLowerCaseName().startsWith("stream-"))) {
      throw StreamError.badRequest(
          "send Stream-* headers to the stream's own URL, without " + PREFIX);
    }
    String named = Objects.toString(request.header("Content-Type"), "");
    ContentType type = ContentType.parse(named.isEmpty() ? "text/plain" : named);
    BodyFormat format = BodyFormat.of(type);
    int end = url.length();
    int suffixes = 0;
    while (url.startsWith(OTLP_LOGS, end - OTLP_LOGS.length())) {
      end -= OTLP_LOGS.length();
      suffixes++;
    }
    return new IngestRequest(
        request.fileOf(url.substring(PREFIX.length(), end)),
        suffixes,
        new Conversion(format, suffixes > 0),
        ContentEncoding.parse(request.header("Content-Encoding")),
        format == BodyFormat.OTLP_PROTOBUF ? null : type.charset(),
        request.producer());
  }

  /**
   * Returns the file to append to. Up to version 0.4.0, a doubled suffix made the path a directory
   * with the file {@code v1/logs}, which keeps its senders.
   */
  String file(OnceFs fs) throws OnceFsException {
    try {
      if (otlpSuffixes > 1 && fs.stat(path).directory()) {
        return path + OTLP_LOGS.repeat(otlpSuffixes - 1);
      }
    } catch (NotFound | NotADirectory missing) {
      // The append creates it, or reports the obstacle.
    }
    return path;
  }
}
