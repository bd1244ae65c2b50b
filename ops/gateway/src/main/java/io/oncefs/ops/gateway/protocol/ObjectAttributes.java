package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.Digests;
import io.oncefs.ops.gateway.store.ObjectInfo;
import io.oncefs.ops.gateway.store.ObjectStore;
import io.oncefs.ops.gateway.store.PartLayout;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.gateway.store.Xml;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.gaul.s3proxy.checksum.MpuChecksums;

/** Answers GetObjectAttributes. */
final class ObjectAttributes {
  private static final List<String> NAMES =
      List.of("ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize");

  private ObjectAttributes() {}

  static Xml of(Exchange exchange) throws IOException {
    S3Request request = exchange.request;
    List<String> wanted =
        Stream.of(request.headers().getOrDefault("x-amz-object-attributes", "").split(",", -1))
            .map(String::strip)
            .toList();
    if (!NAMES.containsAll(wanted)) {
      throw new S3Error(
          Code.InvalidArgument,
          "x-amz-object-attributes must name some of " + String.join(", ", NAMES) + ".");
    }
    ObjectInfo info = new ObjectStore(exchange.caller).head(exchange.object());
    request.preconditions("").requireMatch(info);
    exchange.response.setDateHeader("Last-Modified", info.modified().toEpochMilli());
    Digests digests = info.digests();
    Xml result =
        new Xml("GetObjectAttributesResponse")
            .add("ETag", wanted.contains("ETag") ? digests.etag() : null);
    if (wanted.contains("Checksum") && !digests.algorithm().isEmpty()) {
      result.add(
          new Xml("Checksum")
              .add(digests.checksumElement(), digests.checksum())
              .add("ChecksumType", MpuChecksums.checksumType(digests.checksum())));
    }
    if (wanted.contains("ObjectParts") && !info.parts().sizes().isEmpty()) {
      result.add(
          parts(
              info,
              request.count("x-amz-part-number-marker", 0),
              request.pageSize("x-amz-max-parts")));
    }
    return result
        .add("StorageClass", wanted.contains("StorageClass") ? "STANDARD" : null)
        .add("ObjectSize", wanted.contains("ObjectSize") ? info.size() : null);
  }

  private static Xml parts(ObjectInfo info, int marker, int max) {
    PartLayout parts = info.parts();
    int count = parts.sizes().size();
    int before = Math.min(count, marker);
    int last = Math.min(count, before + max);
    Xml page =
        new Xml("ObjectParts")
            .add("PartsCount", count)
            .add("PartNumberMarker", marker)
            .add("NextPartNumberMarker", last)
            .add("MaxParts", max)
            .add("IsTruncated", max > 0 && last < count);
    for (int number = before + 1; number <= last; number++) {
      page.add(
          new Xml("Part")
              .add("PartNumber", number)
              .add("Size", parts.sizes().get(number - 1))
              .add(info.digests().checksumElement(), parts.checksumOf(number)));
    }
    return page;
  }
}
