package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.ObjectInfo;
import io.oncefs.ops.gateway.store.Preconditions;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpDateTime;
import org.jspecify.annotations.Nullable;

/**
 * A request as the client sent it. Unlike S3Proxy, it treats the {@code x-amz-} parameters of a
 * presigned URL as headers, because SDKs move headers there.
 */
final class S3Request {
  private static final Pattern SIGNATURE_PARAMETER =
      Pattern.compile("x-amz-(algorithm|credential|date|expires|signedheaders|signature)");
  private static final int METADATA_BYTES_MAX = 8 << 10;

  /** Leaves room for the gateway's own attributes. */
  private static final int STORED_HEADERS_MAX = Limits.ATTRIBUTES_MAX - 4;

  private final HttpServletRequest http;
  private final Map<String, String> parameters = new TreeMap<>();
  private final Map<String, String> headers = new TreeMap<>();

  S3Request(HttpServletRequest raw) throws S3Error {
    this.http = new DecodedRequest(raw, parameters);
    requireUtf8(http.getRequestURI());
    for (String name : Collections.list(http.getHeaderNames())) {
      headers.put(
          name.toLowerCase(Locale.ROOT), String.join(",", Collections.list(http.getHeaders(name))));
    }
    String query = Objects.requireNonNullElse(http.getQueryString(), "");
    requireUtf8(query);
    for (String pair : query.split("&", -1)) {
      if (!pair.isEmpty()) {
        String[] both = pair.split("=", 2);
        addParameter(
            URLDecoder.decode(both[0], UTF_8),
            both.length == 1 ? "" : URLDecoder.decode(both[1], UTF_8));
      }
    }
    requireUtf8(headers.getOrDefault("x-amz-copy-source", ""));
  }

  private void addParameter(String name, String value) throws S3Error {
    // S3Proxy signs only one value.
    if (parameters.put(name, value) != null) {
      throw new S3Error(Code.InvalidArgument, "A parameter is repeated: " + name);
    }
    String header = name.toLowerCase(Locale.ROOT);
    if (header.startsWith("x-amz-") && !SIGNATURE_PARAMETER.matcher(header).matches()) {
      headers.put(header, value);
    }
  }

  /** S3Proxy would replace invalid bytes, and so give two keys the same file. */
  private static void requireUtf8(String encoded) throws S3Error {
    try {
      if (encoded.chars().allMatch(each -> each < 0x80)) {
        byte[] bytes =
            URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1)
                .getBytes(StandardCharsets.ISO_8859_1);
        CharBuffer unused = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
        return;
      }
    } catch (CharacterCodingException | IllegalArgumentException invalid) {
      // Reported below.
    }
    throw new S3Error(
        Code.InvalidURI, "Keys and parameters must be UTF-8, and percent-encoded in a URL.");
  }

  HttpServletRequest http() {
    return http;
  }

  Map<String, String> parameters() {
    return parameters;
  }

  /** Returns the headers by their names in lower case. */
  Map<String, String> headers() {
    return headers;
  }

  @Nullable String header(String name) {
    return headers.get(name);
  }

  Operation.Target target() {
    String path = http.getRequestURI();
    return path.equals("/")
        ? Operation.Target.SERVICE
        : path.matches("/[^/]*/?") ? Operation.Target.BUCKET : Operation.Target.OBJECT;
  }

  /** Returns a header that counts bytes; -1 if it is missing. */
  long bytes(String name) throws S3Error {
    String value = headers.get(name);
    if (value != null && !value.matches("\\d{1,18}")) {
      throw new S3Error(Code.InvalidArgument, name + " must be a number of bytes.");
    }
    return value == null ? -1 : Long.parseLong(value);
  }

  /** Returns the conditions whose headers have a prefix, which may be empty. */
  Preconditions preconditions(String prefix) {
    return new Preconditions(
        header(prefix + "if-match"),
        header(prefix + "if-none-match"),
        date(header(prefix + "if-modified-since")),
        date(header(prefix + "if-unmodified-since")));
  }

  /** HTTP has servers ignore a date that they cannot read. */
  static @Nullable Instant date(@Nullable String text) {
    long millis = text == null ? -1 : HttpDateTime.parseToEpoch(text);
    return millis == -1 ? null : Instant.ofEpochMilli(millis);
  }

  /** Returns the headers that are stored with a new object. */
  Map<String, String> storedHeaders() throws S3Error {
    Map<String, String> stored = new TreeMap<>(headers);
    stored.keySet().removeIf(name -> !name.startsWith("x-amz-meta-") && !ObjectInfo.isStored(name));
    stored.computeIfPresent(
        "content-encoding",
        (name, value) -> {
          String rest = value.replaceAll("(?i)^aws-chunked(, *)?|, *aws-chunked", "");
          return rest.isEmpty() ? null : rest;
        });
    if (!stored.keySet().stream().allMatch(ObjectInfo::isStored)) {
      throw new S3Error(Code.InvalidArgument, "A metadata name is not a valid header name.");
    }
    if (stored.size() > STORED_HEADERS_MAX || stored.toString().length() > METADATA_BYTES_MAX) {
      throw new S3Error(
          Code.MetadataTooLarge,
          "An object can have " + STORED_HEADERS_MAX + " headers, with 8 KiB together.");
    }
    return stored;
  }
}
