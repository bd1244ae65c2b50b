package io.oncefs.ops.gateway.protocol;

import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request as S3Proxy sees it. It lacks the headers that the gateway handles itself, because
 * S3Proxy would refuse them, or check them less strictly.
 */
final class ProxyRequest extends HttpServletRequestWrapper {
  private static final Pattern PASSED =
      Pattern.compile("content-md5|x-amz-(copy-source|metadata-directive|checksum-.*)");

  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Operation.Target target;

  ProxyRequest(S3Request request, Operation operation) {
    super(request.http());
    this.target = request.target();
    headers.putAll(request.headers());
    headers.keySet().removeIf(name -> operation.uploads() || !PASSED.matcher(name).matches());
  }

  void set(String name, String value) {
    headers.put(name, value);
  }

  /**
   * Ends the path of a bucket with a slash, so that S3Proxy does not take "healthz" for its status
   * page.
   */
  @Override
  public String getRequestURI() {
    String uri = super.getRequestURI();
    return target == Operation.Target.BUCKET && !uri.endsWith("/") ? uri + "/" : uri;
  }

  @Override
  public @Nullable String getHeader(String name) {
    return headers.get(name);
  }

  @Override
  public Enumeration<String> getHeaders(String name) {
    return Collections.enumeration(Stream.ofNullable(headers.get(name)).toList());
  }

  @Override
  public Enumeration<String> getHeaderNames() {
    return Collections.enumeration(headers.keySet());
  }

  @Override
  public long getDateHeader(String name) {
    return -1;
  }
}
