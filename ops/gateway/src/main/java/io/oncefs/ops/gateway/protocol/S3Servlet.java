package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Buckets;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.protocol.CallContext;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.metrics.BucketedTimer;
import io.oncefs.wire.security.Audit;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.ee10.servlet.ServletApiResponse;
import org.eclipse.jetty.util.StringUtil;
import org.gaul.s3proxy.AccessGrant;
import org.gaul.s3proxy.S3ProxyHandler;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.MD5;
import org.gaul.s3proxy.checksum.MpuChecksums;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** Authenticates each request, hands it to S3Proxy, and turns failures into S3 errors. */
public final class S3Servlet extends HttpServlet {
  private static final Logger LOG = LoggerFactory.getLogger(S3Servlet.class);
  private static final int DOCUMENT_BYTES_MAX = 4 << 20;
  private static final long PUT_BYTES_MAX = 5L << 40;
  private static final Pattern LOCAL_HOST = Pattern.compile("localhost|[0-9.]+|\\[.*]");

  private final String root;
  private final Callers callers;
  private final Appends appends;
  private final Clock clock;
  private final MetricRegistry metrics;
  private final Audit audit;
  private final S3ProxyHandler proxy;

  /** S3Proxy asks for its store without saying for which request. */
  private static final ThreadLocal<BlobStore> STORE = new ThreadLocal<>();

  /**
   * Creates the servlet.
   *
   * @param root the directory of the buckets
   */
  @SuppressWarnings("NullAway") // S3Proxy needs a default store, but never calls it.
  public S3Servlet(
      String root,
      Callers callers,
      Appends appends,
      Clock clock,
      MetricRegistry metrics,
      Audit audit) {
    this.root = root;
    this.callers = callers;
    this.appends = appends;
    this.clock = clock;
    this.metrics = metrics;
    this.audit = audit;
    // Its own authentication would hold a signed body in memory.
    this.proxy =
        new S3ProxyHandler(
            new FileBlobStore(null, root, appends),
            AuthenticationType.NONE,
            null,
            null,
            null,
            PUT_BYTES_MAX,
            DOCUMENT_BYTES_MAX,
            0,
            false,
            null,
            null,
            0);
    proxy.setBlobStoreLocator((identity, bucket, key) -> AccessGrant.anonymous(STORE.get()));
  }

  @Override
  protected void service(HttpServletRequest http, HttpServletResponse response) throws IOException {
    long start = clock.nanos();
    RequestBody body = new RequestBody(http);
    Operation operation = null;
    Caller caller = null;
    try {
      S3Request request = new S3Request(http);
      Signature signature = null;
      AccessKey key = null;
      if (callers.areAnonymous()) {
        refuseWebPages(http);
      } else {
        signature = Signature.of(request);
        key = authenticate(signature);
      }
      caller = callers.acquire(key);
      operation =
          Operation.of(http.getMethod(), request.target(), request.parameters(), request.headers());
      Payload payload =
          Payload.of(
              request,
              body,
              signature,
              key == null ? "" : key.secret(),
              operation != Operation.CompleteMultipartUpload);
      try (Exchange exchange = new Exchange(request, operation, response, caller, payload)) {
        handle(exchange);
      }
    } catch (IOException | RuntimeException failure) {
      ErrorResponse error = ErrorResponse.of(failure);
      if (caller != null) {
        body.drain();
      } else if (error.status() == HttpServletResponse.SC_FORBIDDEN) {
        CallContext nobody = new CallContext("anonymous", Set.of()).from(http.getRemoteAddr());
        audit.denial(nobody, http.getMethod(), http.getRequestURI(), error.code());
      }
      send(error, http, response);
    } finally {
      if (caller != null) {
        callers.release(caller);
      }
      record(operation == null ? "Other" : operation.name(), response, body, clock.nanos() - start);
    }
  }

  /**
   * Keeps web pages from an open gateway, whether they address loopback or point their own name at
   * it.
   */
  private static void refuseWebPages(HttpServletRequest http) throws S3Error {
    if (http.getHeader("origin") != null) {
      throw new S3Error(
          Code.AccessDenied, "Without access keys, the gateway refuses requests from web pages.");
    } else if (!LOCAL_HOST.matcher(http.getServerName()).matches()) {
      throw new S3Error(
          Code.AccessDenied,
          "Without access keys, address the gateway as localhost or by its IP address, with the"
              + " bucket in the path.");
    }
  }

  private AccessKey authenticate(Signature signature) throws IOException {
    AccessKey key =
        callers
            .find(signature.keyId())
            .orElseThrow(
                () -> new S3Error(Code.InvalidAccessKeyId, "The access key does not exist."));
    signature.verify(key.secret(), Instant.ofEpochMilli(clock.wallMillis()));
    return key;
  }

  private void handle(Exchange exchange) throws IOException {
    InputStream body = InputStream.nullInputStream();
    long length = exchange.payload.length();
    if (exchange.operation.uploads()) {
      exchange.proxied.set("content-length", String.valueOf(length));
    } else if (exchange.operation.hasDocument()) {
      if (length > DOCUMENT_BYTES_MAX) {
        throw new S3Error(Code.MaxMessageLengthExceeded, "The XML document exceeds 4 MiB.");
      }
      exchange.reserve(8 * length);
      byte[] document = exchange.payload.readWhole();
      Documents.check(exchange.operation, document);
      body = new ByteArrayInputStream(document);
      // S3Proxy insists on a digest in a header, but it has been verified, or was signed.
      exchange.proxied.set("content-md5", Base64.getEncoder().encodeToString(MD5.hash(document)));
    }
    if ("CRC64NVME".equalsIgnoreCase(exchange.request.header("x-amz-checksum-algorithm"))) {
      // S3 has no other type for it, so clients need not name it.
      exchange.proxied.set("x-amz-checksum-type", MpuChecksums.FULL_OBJECT);
    }
    STORE.set(new FileBlobStore(exchange, root, appends));
    try {
      if (exchange.operation == Operation.CompleteMultipartUpload) {
        complete(exchange, body);
      } else if (exchange.operation == Operation.GetObjectTagging) {
        listNoTags(exchange);
      } else if (exchange.operation == Operation.GetObject
          || exchange.operation == Operation.HeadObject) {
        proxy.doHandle(
            exchange.proxied, exchange.proxied, new ObjectResponse(exchange.response), body, null);
      } else {
        if (exchange.operation == Operation.GetBucketLocation) {
          // S3Proxy answers without asking the store.
          String name = URLDecoder.decode(exchange.proxied.getRequestURI(), UTF_8).split("/", 3)[1];
          new Buckets(exchange.caller).require(ObjectPath.ofBucket(root, name));
        }
        proxy.doHandle(exchange.proxied, exchange.proxied, exchange.response, body, null);
      }
    } finally {
      STORE.remove();
    }
  }

  /** No object has tags, but the AWS command line asks for them before it copies a large one. */
  private static void listNoTags(Exchange exchange) throws IOException {
    String[] path = URLDecoder.decode(exchange.proxied.getRequestURI(), UTF_8).split("/", 3);
    HeadObjectResponse unused = STORE.get().blobMetadata(path[1], path[2]);
    exchange.response.setContentType("application/xml");
    exchange.response.getWriter().write("<Tagging><TagSet/></Tagging>");
  }

  /** Replaces the made-up location that S3Proxy gives a completed upload. */
  private void complete(Exchange exchange, InputStream body) throws IOException {
    StringWriter document = new StringWriter();
    HttpServletResponse buffered =
        new HttpServletResponseWrapper(exchange.response) {
          @Override
          public PrintWriter getWriter() {
            return new PrintWriter(document);
          }
        };
    proxy.doHandle(exchange.proxied, exchange.proxied, buffered, body, null);
    String url = StringUtil.sanitizeXmlString(exchange.request.http().getRequestURL().toString());
    exchange
        .response
        .getWriter()
        .write(
            document
                .toString()
                .replaceFirst("(?<=<Location>)[^<]*", Matcher.quoteReplacement(url)));
  }

  private static void send(
      ErrorResponse error, HttpServletRequest http, HttpServletResponse response)
      throws IOException {
    if (error.status() >= 500 && error.status() != HttpServletResponse.SC_NOT_IMPLEMENTED) {
      LOG.warn("{} {}: {}", http.getMethod(), http.getRequestURI(), error.message());
    }
    if (response.isCommitted()) {
      // Closing the connection tells the client that the body is incomplete.
      response.sendError(-1);
    } else if (error.status() == HttpServletResponse.SC_NOT_MODIFIED) {
      response.setStatus(error.status());
    } else {
      response.reset();
      response.setStatus(error.status());
      response.setContentType("application/xml");
      response.getOutputStream().write(error.document());
    }
  }

  private void record(
      String operation, HttpServletResponse response, RequestBody body, long nanos) {
    metrics
        .counter(
            "gateway.requests{operation=" + operation + ",status=" + response.getStatus() + "}")
        .inc();
    metrics
        .timer("gateway.request{operation=" + operation + "}", BucketedTimer::new)
        .update(nanos, TimeUnit.NANOSECONDS);
    metrics.counter("gateway.received-bytes").inc(body.count());
    if (response instanceof ServletApiResponse jetty) {
      metrics
          .counter("gateway.sent-bytes")
          .inc(jetty.getServletChannel().getHttpOutput().getWritten());
    }
  }
}
