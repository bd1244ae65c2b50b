package io.oncefs.ops.gateway.protocol;

import io.oncefs.client.ReadChannel;
import io.oncefs.ops.gateway.store.ObjectInfo;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.ObjectStore;
import io.oncefs.ops.gateway.store.Preconditions;
import io.oncefs.ops.gateway.store.RangeStream;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import org.gaul.s3proxy.blobstore.SdkResponses;
import org.gaul.s3proxy.checksum.FlexChecksum;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** Answers HEAD and GET of an object, and reads the source of a part copy. */
final class ObjectReads {
  private final Exchange exchange;
  private final ObjectStore objects;

  ObjectReads(Exchange exchange) {
    this.exchange = exchange;
    this.objects = new ObjectStore(exchange.caller);
  }

  HeadObjectResponse head(ObjectPath object) throws IOException {
    ObjectInfo info = objects.head(object);
    if (exchange.operation == Operation.HeadObject) {
      prepareResponse(info);
    }
    return SdkResponses.toHead(describe(info).build());
  }

  /**
   * Opens an object.
   *
   * @param range one range that S3Proxy has checked for its syntax; null for everything
   */
  ResponseInputStream<GetObjectResponse> get(ObjectPath object, @Nullable String range)
      throws IOException {
    ObjectStore.Opened opened = objects.open(object);
    ObjectInfo info = opened.info();
    boolean copying = exchange.operation == Operation.UploadPartCopy;
    if (copying) {
      exchange.request.preconditions("x-amz-copy-source-").require(info);
      exchange.partSource = object;
    } else {
      prepareResponse(info);
    }
    long size = info.file().length();
    long start = 0;
    long end = size;
    GetObjectResponse.Builder response = describe(info);
    if (range != null) {
      String[] ends = range.substring("bytes=".length()).split("-", 2);
      if (ends[0].isEmpty()) {
        start = Math.max(0, size - Long.parseLong(ends[1]));
      } else {
        start = Long.parseLong(ends[0]);
        end = ends[1].isEmpty() ? size : Math.min(size - 1, Long.parseLong(ends[1])) + 1;
      }
      if (start >= end) {
        throw new S3Error(Code.InvalidRange, "The object has " + size + " bytes.");
      }
      response.contentRange("bytes " + start + "-" + (end - 1) + "/" + size);
      // S3Proxy adds it together with the range.
      exchange.response.setHeader("Accept-Ranges", null);
    }
    exchange.reserve(
        (copying ? FileBlobStore.uploadBuffers(end - start) : 0)
            + 2 * Math.min(end - start, RangeStream.BUFFER_BYTES));
    ReadChannel channel = opened.channel();
    return SdkResponses.getResponse(
        response.contentLength(end - start).build(),
        channel == null ? InputStream.nullInputStream() : new RangeStream(channel, start, end));
  }

  private void prepareResponse(ObjectInfo info) throws S3Error {
    Preconditions conditions = exchange.request.preconditions("");
    conditions.requireMatch(info);
    if (conditions.isNotModified(info)) {
      exchange.response.setHeader("ETag", '"' + info.digests().etag() + '"');
      exchange.response.setDateHeader("Last-Modified", info.modified().toEpochMilli());
      throw new S3Error(Code.NotModified, "The object has not changed.");
    }
    String ifRange = exchange.request.header("if-range");
    if (ifRange != null
        && exchange.request.header("range") != null
        && !ifRange.equals('"' + info.digests().etag() + '"')
        && !info.modified().equals(S3Request.date(ifRange))) {
      // HTTP would send the whole object, but S3Proxy has chosen the status already.
      throw new S3Error(Code.PreconditionFailed, "The object does not match If-Range.");
    }
    exchange.response.setHeader("Accept-Ranges", "bytes");
  }

  private static GetObjectResponse.Builder describe(ObjectInfo info) {
    Map<String, String> headers = info.headers();
    Map<String, String> metadata = new TreeMap<>();
    headers.forEach(
        (name, value) -> {
          String own = name.replaceFirst("^x-amz-meta-", "");
          if (!own.equals(name) && !own.startsWith(FlexChecksum.METADATA_PREFIX)) {
            metadata.put(own, value);
          }
        });
    FlexChecksum algorithm = FlexChecksum.fromAlgorithmName(info.digests().algorithm());
    if (algorithm != null) {
      metadata.put(algorithm.metadataKey(), info.digests().checksum());
    }
    @SuppressWarnings("deprecation") // S3Proxy reads only this form of the header.
    GetObjectResponse.Builder response =
        GetObjectResponse.builder().expires(S3Request.date(headers.get("expires")));
    return response
        .eTag(info.digests().etag())
        .lastModified(info.modified())
        .contentLength(info.file().length())
        .cacheControl(headers.get("cache-control"))
        .contentDisposition(headers.get("content-disposition"))
        .contentEncoding(headers.get("content-encoding"))
        .contentLanguage(headers.get("content-language"))
        .contentType(headers.get("content-type"))
        .metadata(metadata);
  }
}
