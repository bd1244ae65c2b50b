package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.BucketRules;
import io.oncefs.ops.gateway.store.Buckets;
import io.oncefs.ops.gateway.store.ObjectStore;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.gateway.store.Tags;
import io.oncefs.ops.gateway.store.Xml;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Hands an authenticated request to the class that answers it. S3Proxy gets the operations that it
 * answers as S3 does.
 */
final class Dispatcher {
  static final int DOCUMENT_BYTES_MAX = 4 << 20;

  private final ProxyDispatcher proxy;
  private final BucketRules rules;

  Dispatcher(ProxyDispatcher proxy, BucketRules rules) {
    this.proxy = proxy;
    this.rules = rules;
  }

  void dispatch(Exchange exchange) throws IOException {
    byte[] body = exchange.operation.hasDocument() ? readDocument(exchange) : new byte[0];
    exchange.response.setHeader(RequestIds.HEADER, RequestIds.next());
    switch (exchange.operation) {
      case GetObject, HeadObject -> new ObjectReads(exchange).send();
      case GetObjectAttributes -> exchange.send(ObjectAttributes.of(exchange));
      case GetObjectTagging ->
          exchange.send(new ObjectStore(exchange.caller).head(exchange.object()).tags().toXml());
      case PutObjectTagging ->
          new ObjectStore(exchange.caller).setTags(exchange.object(), Tags.parse(Xml.parse(body)));
      case DeleteObjectTagging -> {
        new ObjectStore(exchange.caller).setTags(exchange.object(), Tags.NONE);
        exchange.response.setStatus(HttpServletResponse.SC_NO_CONTENT);
      }
      case ListObjectVersions -> exchange.send(new Listings(exchange).versions());
      case ListMultipartUploads -> exchange.send(new Listings(exchange).uploads());
      case ListParts -> {
        Xml parts = new Listings(exchange).parts();
        LifecycleHeaders.addAbort(exchange, exchange.request.parameter("uploadId"));
        exchange.send(parts);
      }
      case UploadPartCopy -> exchange.send(new PartWrites(exchange).copy());
      case GetBucketCors -> getRules(exchange, BucketRules.Kind.CORS, Code.NoSuchCORSConfiguration);
      case GetBucketLifecycleConfiguration ->
          getRules(exchange, BucketRules.Kind.LIFECYCLE, Code.NoSuchLifecycleConfiguration);
      case PutBucketCors ->
          rules.put(
              exchange.caller, exchange.bucket(), BucketRules.Kind.CORS, Xml.parse(body), null);
      case PutBucketLifecycleConfiguration ->
          exchange.response.setHeader(
              LifecycleHeaders.MINIMUM_SIZE,
              rules.put(
                  exchange.caller,
                  exchange.bucket(),
                  BucketRules.Kind.LIFECYCLE,
                  Xml.parse(body),
                  exchange.request.header(LifecycleHeaders.MINIMUM_SIZE)));
      case DeleteBucketCors -> deleteRules(exchange, BucketRules.Kind.CORS);
      case DeleteBucketLifecycle -> deleteRules(exchange, BucketRules.Kind.LIFECYCLE);
      case GetBucketEncryption -> {
        new Buckets(exchange.caller).require(exchange.bucket());
        throw new S3Error(
            Code.ServerSideEncryptionConfigurationNotFoundError,
            "OnceFS does not encrypt stored data.");
      }
      default -> proxy.dispatch(exchange, body);
    }
  }

  private static byte[] readDocument(Exchange exchange) throws IOException {
    long length = exchange.payload.length();
    if (length > DOCUMENT_BYTES_MAX) {
      throw new S3Error(Code.MaxMessageLengthExceeded, "The XML document exceeds 4 MiB.");
    }
    exchange.reserve(8 * length);
    return exchange.payload.readWhole();
  }

  private void getRules(Exchange exchange, BucketRules.Kind kind, Code ifMissing)
      throws IOException {
    BucketRules.Stored stored =
        rules
            .get(exchange.caller, exchange.bucket(), kind)
            .orElseThrow(() -> new S3Error(ifMissing, "The bucket has no such rules."));
    if (kind == BucketRules.Kind.LIFECYCLE) {
      exchange.response.setHeader(LifecycleHeaders.MINIMUM_SIZE, stored.minimumSize());
    }
    exchange.send(stored.xml());
  }

  private void deleteRules(Exchange exchange, BucketRules.Kind kind) throws IOException {
    rules.delete(exchange.caller, exchange.bucket(), kind);
    exchange.response.setStatus(HttpServletResponse.SC_NO_CONTENT);
  }
}
