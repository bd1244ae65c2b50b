package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import software.amazon.awssdk.utils.Md5Utils;

/** An object store on loopback with one bucket, which can be made to fail. */
final class FakeS3 implements AutoCloseable {
  static final String BUCKET = "cold";
  static final String KEY_ID = "test-key-id";
  static final String SECRET = "test-secret";

  enum Mode {
    WORKING,
    FULL,
    BROKEN,
    /** Reads no body and sends no answer. */
    STALLED,
    /** Answers like a proxy that has lost its route. */
    PLAIN_404,
    /** Answers like a proxy that wants a login. */
    WEB_PAGE,
    /** Closes the connection in the middle of a download. */
    CUT_OFF
  }

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** The keys of the objects that cannot be read. */
  final Set<String> archived = ConcurrentHashMap.newKeySet();

  /** The keys of the objects that cannot be deleted. */
  final Set<String> locked = ConcurrentHashMap.newKeySet();

  /**
   * The XML of the bucket's settings, by the name of their query. Reading an empty one is denied.
   */
  final Map<String, String> settings = new ConcurrentHashMap<>();

  /** Is asked once for each request, and may delay it. */
  volatile BooleanSupplier isBusy = () -> false;

  volatile Mode mode = Mode.WORKING;
  volatile boolean refusesConditions;
  volatile Predicate<String> isValidKey = KEY_ID::equals;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  FakeS3() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  static String credentials(String tier, String keyId) {
    return "["
        + tier
        + "]\naws_access_key_id = "
        + keyId
        + "\naws_secret_access_key = "
        + SECRET
        + "\n";
  }

  private void handle(HttpExchange call) throws IOException {
    Mode now = mode;
    if (now == Mode.STALLED) {
      return;
    }
    try (call) {
      byte[] body = call.getRequestBody().readAllBytes();
      String[] path = call.getRequestURI().getPath().split("/", 3);
      String method = call.getRequestMethod();
      String authorization = call.getRequestHeaders().getFirst("Authorization");
      if (isBusy.getAsBoolean()) {
        refuse(call, 503, "SlowDown", "");
      } else if (now == Mode.PLAIN_404) {
        send(call, 404, "404 page not found".getBytes(UTF_8));
      } else if (now == Mode.WEB_PAGE) {
        call.getResponseHeaders().add("Content-Type", "text/html; charset=utf-8");
        send(call, 200, "<html><body>Sign in</body></html>".getBytes(UTF_8));
      } else if (now == Mode.BROKEN || (now == Mode.FULL && method.equals("PUT"))) {
        refuse(call, 507, "StorageFull", "");
      } else if (!isValidKey.test(authorization.replaceFirst(".*Credential=([^/]*)/.*", "$1"))) {
        refuse(call, 403, "InvalidAccessKeyId", authorization);
      } else if (!path[1].equals(BUCKET)) {
        refuse(call, 404, "NoSuchBucket", "");
      } else if (path.length < 3 || path[2].isEmpty()) {
        getBucket(call);
      } else if (method.equals("GET") && archived.contains(path[2])) {
        refuse(call, 403, "InvalidObjectState", "");
      } else if (method.equals("DELETE") && locked.contains(path[2])) {
        refuse(call, 403, "AccessDenied", "");
      } else if (method.equals("PUT")
          && !Md5Utils.md5AsBase64(withoutChunkSignatures(body))
              .equals(call.getRequestHeaders().getFirst("Content-MD5"))) {
        // Amazon requires the header in a bucket with Object Lock.
        refuse(call, 400, "InvalidRequest", "");
      } else if (call.getRequestHeaders().containsKey("If-None-Match")
          && (refusesConditions || objects.containsKey(path[2]))) {
        refuse(
            call,
            refusesConditions ? 501 : 412,
            refusesConditions ? "NotImplemented" : "PreconditionFailed",
            "");
      } else if (method.equals("PUT")) {
        objects.put(path[2], withoutChunkSignatures(body));
        send(call, 200, new byte[0]);
      } else if (method.equals("DELETE")) {
        objects.remove(path[2]);
        send(call, 204, new byte[0]);
      } else {
        get(call, objects.get(path[2]), now == Mode.CUT_OFF);
      }
    }
  }

  private static byte[] withoutChunkSignatures(byte[] body) {
    String text = new String(body, StandardCharsets.ISO_8859_1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int at = 0; at < body.length; ) {
      int size = Integer.parseInt(text.substring(at, text.indexOf(';', at)), 16);
      at = text.indexOf("\r\n", at) + 2;
      bytes.write(body, at, size);
      at += size + 2;
    }
    return bytes.toByteArray();
  }

  private static void get(HttpExchange call, byte[] object, boolean cutOff) throws IOException {
    String[] range = call.getRequestHeaders().getFirst("Range").split("[=-]", -1);
    int from = Integer.parseInt(range[1]);
    if (object == null || from >= object.length) {
      refuse(call, object == null ? 404 : 416, object == null ? "NoSuchKey" : "InvalidRange", "");
      return;
    }
    int count = Math.min(object.length, Integer.parseInt(range[2]) + 1) - from;
    call.sendResponseHeaders(206, count);
    call.getResponseBody().write(object, from, cutOff ? count / 2 : count);
    call.getResponseBody().flush();
  }

  private void getBucket(HttpExchange call) throws IOException {
    String query = call.getRequestURI().getRawQuery();
    String setting = settings.get(query);
    if (query.contains("list-type")) {
      list(call);
    } else if (setting == null) {
      refuse(call, 404, "NoSuchConfiguration", "");
    } else if (setting.isEmpty()) {
      refuse(call, 403, "AccessDenied", "");
    } else {
      send(call, 200, setting.getBytes(UTF_8));
    }
  }

  private void list(HttpExchange call) throws IOException {
    Map<String, String> query = new HashMap<>();
    for (String each : call.getRequestURI().getRawQuery().split("&", -1)) {
      query.put(
          each.replaceFirst("=.*", ""), URLDecoder.decode(each.replaceFirst(".*=", ""), UTF_8));
    }
    String contents =
        objects.tailMap(query.getOrDefault("start-after", ""), false).entrySet().stream()
            .filter(each -> each.getKey().startsWith(query.get("prefix")))
            .limit(Integer.parseInt(query.get("max-keys")))
            .map(each ->
                "<Contents><Key>"
                    + each.getKey()
                    + "</Key><Size>"
                    + each.getValue().length
                    + "</Size></Contents>")
            .collect(Collectors.joining());
    send(
        call,
        200,
        ("<ListBucketResult><IsTruncated>false</IsTruncated>" + contents + "</ListBucketResult>")
            .getBytes(UTF_8));
  }

  private static void refuse(HttpExchange call, int status, String code, String message)
      throws IOException {
    send(
        call,
        status,
        ("<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>")
            .getBytes(UTF_8));
  }

  private static void send(HttpExchange call, int status, byte[] body) throws IOException {
    call.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      call.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
