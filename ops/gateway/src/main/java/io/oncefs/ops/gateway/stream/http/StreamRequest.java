package io.oncefs.ops.gateway.stream.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.stream.ContentType;
import io.oncefs.ops.gateway.stream.Expiry;
import io.oncefs.ops.gateway.stream.Fork;
import io.oncefs.ops.gateway.stream.Producer;
import io.oncefs.ops.gateway.stream.StreamAppends;
import io.oncefs.ops.gateway.stream.StreamCreation;
import io.oncefs.ops.gateway.stream.StreamError;
import io.oncefs.ops.s3.AccessKeys;
import java.net.URLDecoder;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/** Parses the path, the query and the headers of a request. */
final class StreamRequest {
  private static final int SEQ_LENGTH_MAX = 255;

  private final Request http;
  private final String root;

  /**
   * Wraps a request.
   *
   * @param root the directory that the gateway serves
   */
  StreamRequest(Request http, String root) {
    this.http = http;
    this.root = root.equals("/") ? "" : root;
  }

  /** Returns the path of the stream's file. */
  String path() throws StreamError {
    return fileOf(Objects.toString(http.getHttpURI().getPath(), ""));
  }

  /** Returns the file that the undecoded path of a URL names. */
  String fileOf(String urlPath) throws StreamError {
    String decoded;
    try {
      decoded = URLDecoder.decode(urlPath.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw StreamError.badRequest("the path has a malformed escape; write % as %25");
    }
    if (!decoded.startsWith("/")
        || decoded.contains("\uFFFD")
        || Stream.of(decoded.substring(1).split("/", -1))
            .anyMatch(name -> name.isEmpty() || name.equals(".") || name.equals(".."))) {
      throw StreamError.badRequest(
          "a stream's path is that of a file in UTF-8, such as /logs/app; it has no empty, . or .."
              + " names");
    }
    String path = root + decoded;
    if ((path + "/").startsWith(AccessKeys.HOME + "/")) {
      throw new StreamError(403, AccessKeys.HOME + " is reserved");
    }
    return path;
  }

  @Nullable String header(String name) throws StreamError {
    return single(name, http.getHeaders().getValuesList(name));
  }

  @Nullable String parameter(String name) throws StreamError {
    Fields query;
    try {
      query = Request.extractQueryParameters(http);
    } catch (RuntimeException malformed) {
      throw StreamError.badRequest("the query is malformed");
    }
    return single(name, query.getValuesOrEmpty(name));
  }

  private static @Nullable String single(String name, List<String> values) throws StreamError {
    if (values.size() > 1) {
      throw StreamError.badRequest("the request has " + name + " more than once");
    }
    return values.isEmpty() ? null : Objects.toString(values.get(0), "");
  }

  /** Returns a header that is text. Most clients send UTF-8, and browsers send Latin-1. */
  private @Nullable String textHeader(String name) throws StreamError {
    String latin = header(name);
    String utf8 = latin == null ? null : new String(latin.getBytes(ISO_8859_1), UTF_8);
    return utf8 == null || utf8.contains("\uFFFD") ? latin : utf8;
  }

  /** Returns the offset at which an EventSource resumes, or null if it has had no event yet. */
  @Nullable String lastEventId() throws StreamError {
    String id = header("Last-Event-ID");
    return id == null || id.isEmpty() ? null : id;
  }

  /** Whether events get ids. Other readers get none, because they may not expect that field. */
  boolean wantsEventIds() {
    return http.getHeaders().contains("Last-Event-ID")
        || http.getHeaders().getValuesList("Accept").stream()
            .anyMatch(each -> each.contains("text/event-stream"));
  }

  /** Returns the decoded path of the URL. */
  String urlPath() throws StreamError {
    return path().substring(root.length());
  }

  private boolean closes() throws StreamError {
    return "true".equalsIgnoreCase(header(Exchange.CLOSED));
  }

  private @Nullable ContentType contentType() throws StreamError {
    String encoding = header("Content-Encoding");
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new StreamError(415, "send the body without a Content-Encoding");
    }
    String type = header("Content-Type");
    return type == null || type.isEmpty() ? null : ContentType.parse(type);
  }

  /** Parses an append. Without a body, its content type is ignored. */
  StreamAppends.Request append(boolean hasBody) throws StreamError {
    String seq = header("Stream-Seq");
    if (seq != null && (seq.isEmpty() || seq.length() > SEQ_LENGTH_MAX)) {
      throw StreamError.badRequest("Stream-Seq must have 1 to " + SEQ_LENGTH_MAX + " bytes");
    }
    return new StreamAppends.Request(hasBody ? contentType() : null, producer(), seq, closes());
  }

  @Nullable Producer producer() throws StreamError {
    return Producer.parse(textHeader(Producer.ID), header(Producer.EPOCH), header(Producer.SEQ));
  }

  StreamCreation.Request creation() throws StreamError {
    return new StreamCreation.Request(
        contentType(),
        Expiry.parse(header(Exchange.TTL), header(Exchange.EXPIRES_AT)),
        closes(),
        fork(),
        0);
  }

  private @Nullable Fork fork() throws StreamError {
    String source = textHeader("Stream-Forked-From");
    String offset = header("Stream-Fork-Offset");
    String subOffset = header("Stream-Fork-Sub-Offset");
    if (source == null) {
      if (offset != null || subOffset != null) {
        throw StreamError.badRequest("a fork offset needs Stream-Forked-From");
      }
      return null;
    } else if (subOffset != null && !subOffset.matches("0|[1-9][0-9]{0,17}")) {
      throw StreamError.badRequest(
          "Stream-Fork-Sub-Offset must be a number without a sign or a leading zero");
    }
    return new Fork(fileOf(source), offset, subOffset == null ? 0 : Long.parseLong(subOffset));
  }
}
