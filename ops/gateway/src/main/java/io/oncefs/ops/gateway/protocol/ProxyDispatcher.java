package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Buckets;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.regex.Matcher;
import org.eclipse.jetty.util.StringUtil;
import org.gaul.s3proxy.AccessGrant;
import org.gaul.s3proxy.S3ProxyHandler;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.MD5;
import org.gaul.s3proxy.checksum.MpuChecksums;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Hands an authenticated request to S3Proxy, and corrects the responses in which it differs from
 * S3.
 */
final class ProxyDispatcher {
  private static final int DOCUMENT_BYTES_MAX = 4 << 20;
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
            DOCUMENT_BYTES_MAX,
            0,
            false,
            null,
            null,
            0);
    proxy.setBlobStoreLocator((identity, bucket, key) -> AccessGrant.anonymous(STORE.get()));
  }

  void dispatch(Exchange exchange) throws IOException {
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
}
