package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Buckets;
import io.oncefs.ops.gateway.store.Digests;
import io.oncefs.ops.gateway.store.Xml;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import org.eclipse.jetty.util.StringUtil;
import org.gaul.s3proxy.AccessGrant;
import org.gaul.s3proxy.S3ProxyHandler;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.MD5;
import org.gaul.s3proxy.checksum.MpuChecksums;

/**
 * Hands an authenticated request to S3Proxy, and corrects the responses in which it differs from
 * S3.
 */
final class ProxyDispatcher {

  private static final long PUT_BYTES_MAX = 5L << 40;

  /** S3Proxy asks for its store without saying for which request. */
  private static final ThreadLocal<BlobStore> STORE = new ThreadLocal<>();

  private final String root;
  private final Appends appends;
  private final S3ProxyHandler proxy;

  @SuppressWarnings("NullAway") // S3Proxy needs a default store, but never calls it.
  ProxyDispatcher(String root, Appends appends) {
    this.root = root;
    this.appends = appends;
    // Its own authentication would hold a signed body in memory.
    this.proxy =
        new S3ProxyHandler(
            new FileBlobStore(null, root, appends),
            AuthenticationType.NONE,
            null,
            null,
            null,
            PUT_BYTES_MAX,
            Dispatcher.DOCUMENT_BYTES_MAX,
            0,
            false,
            null,
            null,
            0);
    proxy.setBlobStoreLocator((identity, bucket, key) -> AccessGrant.anonymous(STORE.get()));
  }

  /**
   * Answers a request.
   *
   * @param document the body of an operation that has a document; otherwise empty
   */
  void dispatch(Exchange exchange, byte[] document) throws IOException {
    InputStream body = new ByteArrayInputStream(document);
    if (exchange.operation.uploads()) {
      exchange.proxied.set("content-length", String.valueOf(exchange.payload.length()));
    } else if (exchange.operation.hasDocument()) {
      if (document.length > 0) {
        Documents.check(exchange.operation, Xml.parse(document));
      }
      // S3Proxy insists on a digest in a header, but it has been verified, or was signed.
      exchange.proxied.set("content-md5", Base64.getEncoder().encodeToString(MD5.hash(document)));
    }
    if ("CRC64NVME".equalsIgnoreCase(exchange.request.header("x-amz-checksum-algorithm"))) {
      // S3 has no other type for it, so clients need not name it.
      exchange.proxied.set("x-amz-checksum-type", MpuChecksums.FULL_OBJECT);
    }
    // S3Proxy adds its own.
    exchange.response.setHeader(RequestIds.HEADER, null);
    STORE.set(new FileBlobStore(exchange, root, appends));
    try {
      if (exchange.operation == Operation.CompleteMultipartUpload) {
        complete(exchange, body);
      } else {
        if (exchange.operation == Operation.GetBucketLocation) {
          // S3Proxy answers without asking the store.
          new Buckets(exchange.caller).require(exchange.bucket());
        }
        proxy.doHandle(exchange.proxied, exchange.proxied, exchange.response, body, null);
      }
    } finally {
      STORE.remove();
    }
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
    if (exchange.response.getStatus() == HttpServletResponse.SC_OK) {
      LifecycleHeaders.addExpiration(exchange);
    }
    String url = StringUtil.sanitizeXmlString(exchange.request.http().getRequestURL().toString());
    exchange
        .response
        .getWriter()
        .write(
            withChecksum(exchange, document.toString())
                .replaceFirst("(?<=<Location>)[^<]*", Matcher.quoteReplacement(url)));
  }

  /** S3Proxy returns the object's checksum only if the request has repeated those of the parts. */
  private static String withChecksum(Exchange exchange, String result) {
    Digests digests = exchange.completed;
    if (digests == null
        || digests.algorithm().isEmpty()
        || result.contains("<Checksum" + digests.algorithm() + ">")) {
      return result;
    }
    String elements =
        String.format(
                Locale.ROOT,
                "<Checksum%1$s>%2$s</Checksum%1$s>",
                digests.algorithm(),
                digests.checksum())
            + (result.contains("<ChecksumType>")
                ? ""
                : "<ChecksumType>"
                    + MpuChecksums.checksumType(digests.checksum())
                    + "</ChecksumType>");
    return result.replace(
        "</CompleteMultipartUploadResult>", elements + "</CompleteMultipartUploadResult>");
  }
}
