package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operations that the gateway implements, each with the parameters and headers that it
 * understands. Every other request is refused, because S3Proxy would take an unknown operation for
 * a known one, and ignore an unknown condition.
 */
enum Operation {
  ListBuckets("GET", Target.SERVICE, "", "prefix max-buckets continuation-token", ""),
  GetBucketLocation("GET", Target.BUCKET, "location", "", ""),
  GetBucketVersioning("GET", Target.BUCKET, "versioning", "", ""),
  GetBucketEncryption("GET", Target.BUCKET, "encryption", "", ""),
  GetBucketCors("GET", Target.BUCKET, "cors", "", ""),
  PutBucketCors("PUT", Target.BUCKET, "cors", "", ""),
  DeleteBucketCors("DELETE", Target.BUCKET, "cors", "", ""),
  GetBucketLifecycleConfiguration("GET", Target.BUCKET, "lifecycle", "", ""),
  PutBucketLifecycleConfiguration(
      "PUT", Target.BUCKET, "lifecycle", "", LifecycleHeaders.MINIMUM_SIZE),
  DeleteBucketLifecycle("DELETE", Target.BUCKET, "lifecycle", "", ""),
  ListObjectVersions(
      "GET",
      Target.BUCKET,
      "versions",
      "prefix delimiter key-marker version-id-marker max-keys encoding-type",
      "x-amz-optional-object-attributes"),
  ListMultipartUploads(
      "GET",
      Target.BUCKET,
      "uploads",
      "prefix delimiter key-marker upload-id-marker max-uploads encoding-type",
      ""),
  ListObjects(
      "GET",
      Target.BUCKET,
      "",
      "list-type prefix delimiter marker max-keys continuation-token start-after fetch-owner"
          + " encoding-type",
      // The header asks for the restore status, which only archived objects have.
      "x-amz-optional-object-attributes"),
  HeadBucket("HEAD", Target.BUCKET, "", "", ""),
  CreateBucket("PUT", Target.BUCKET, "", "", "x-amz-acl x-amz-bucket-object-lock-enabled"),
  DeleteBucket("DELETE", Target.BUCKET, "", "", ""),
  DeleteObjects("POST", Target.BUCKET, "delete", "", ""),
  ListParts("GET", Target.OBJECT, "uploadId", "max-parts part-number-marker encoding-type", ""),
  GetObjectTagging("GET", Target.OBJECT, "tagging", "versionId", ""),
  PutObjectTagging("PUT", Target.OBJECT, "tagging", "versionId", ""),
  DeleteObjectTagging("DELETE", Target.OBJECT, "tagging", "versionId", ""),
  GetObjectAttributes(
      "GET",
      Target.OBJECT,
      "attributes",
      "versionId",
      "x-amz-(object-attributes|max-parts|part-number-marker) if-match if-unmodified-since"),
  GetObject("GET", Target.OBJECT, "", Names.READ_PARAMETERS, Names.READ_HEADERS),
  HeadObject("HEAD", Target.OBJECT, "", Names.READ_PARAMETERS, Names.READ_HEADERS),
  UploadPartCopy(
      "PUT",
      Target.OBJECT,
      "uploadId x-amz-copy-source",
      "partNumber",
      "x-amz-copy-source-(range|if-.*)"),
  UploadPart("PUT", Target.OBJECT, "uploadId", "partNumber", ""),
  CopyObject(
      "PUT",
      Target.OBJECT,
      "x-amz-copy-source",
      "",
      Names.NEW_OBJECT
          + " if-(none-)?match x-amz-copy-source-if-.* x-amz-(metadata|tagging)-directive"),
  AppendObject(
      "PUT", Target.OBJECT, "x-amz-write-offset-bytes", "", Names.NEW_OBJECT + " if-match"),
  PutObject("PUT", Target.OBJECT, "", "", Names.NEW_OBJECT + " if-(none-)?match"),
  CreateMultipartUpload("POST", Target.OBJECT, "uploads", "", Names.NEW_OBJECT),
  CompleteMultipartUpload(
      "POST", Target.OBJECT, "uploadId", "", "if-(none-)?match x-amz-mp-object-size"),
  AbortMultipartUpload("DELETE", Target.OBJECT, "uploadId", "", ""),
  DeleteObject("DELETE", Target.OBJECT, "", "versionId", "if-match");

  /** What the path of a request names. */
  enum Target {
    SERVICE,
    BUCKET,
    OBJECT
  }

  /** Patterns of names, separated by spaces. */
  private static final class Names {
    static final String READ_PARAMETERS =
        "versionId partNumber"
            + " response-(cache-control|content-(disposition|encoding|language|type)|expires)";
    static final String READ_HEADERS = "if-(none-)?match if-(un)?modified-since if-range";
    static final String NEW_OBJECT = "x-amz-meta-.+ x-amz-acl x-amz-storage-class x-amz-tagging";
    static final String ANY_PARAMETERS = "x-id AWSAccessKeyId Signature Expires (?i:x-amz-.*)";
    static final String ANY_HEADERS =
        "x-amz-(date|content-sha256|decoded-content-length|trailer|te|user-agent|api-version|security-token)"
            + " x-amz-(sdk-)?checksum-algorithm"
            + " x-amz-checksum-(mode|type|crc32c?|crc64nvme|sha1|sha256)";
  }

  private final String method;
  private final Target target;
  private final List<String> selectors;
  private final Pattern parameters;
  private final Pattern headers;

  /**
   * Describes an operation. The first one that fits a request is chosen.
   *
   * @param selectors the parameters and headers that it must have
   */
  Operation(String method, Target target, String selectors, String parameters, String headers) {
    this.method = method;
    this.target = target;
    this.selectors = selectors.isEmpty() ? List.of() : List.of(selectors.split(" ", -1));
    this.parameters = anyOf(selectors, parameters, Names.ANY_PARAMETERS);
    this.headers = anyOf(selectors, headers, Names.ANY_HEADERS);
  }

  private static Pattern anyOf(String... names) {
    return Pattern.compile(String.join(" ", names).strip().replaceAll(" +", "|"));
  }

  /**
   * Returns the operation that a request asks for.
   *
   * @param headers by their names in lower case
   */
  static Operation of(
      String method, Target target, Map<String, String> parameters, Map<String, String> headers)
      throws S3Error {
    for (Operation each : values()) {
      if (each.method.equals(method)
          && each.target == target
          && each.selectors.stream()
              .allMatch(name -> (name.startsWith("x-") ? headers : parameters).containsKey(name))) {
        each.check(parameters, headers);
        return each;
      }
    }
    throw notImplemented("this " + method + " request");
  }

  private void check(Map<String, String> sentParameters, Map<String, String> sentHeaders)
      throws S3Error {
    for (String name : sentParameters.keySet()) {
      // A version 2 URL repeats these headers, which its signature covers.
      boolean repeated =
          sentParameters.containsKey("AWSAccessKeyId") && name.matches("content-(type|md5)");
      if (!repeated && !parameters.matcher(name).matches()) {
        throw notImplemented("the parameter " + name + " here");
      }
    }
    for (String name : sentHeaders.keySet()) {
      boolean matters = name.startsWith("x-amz-") || name.startsWith("if-");
      if (matters && !headers.matcher(name).matches()) {
        throw notImplemented("the header " + name + " for " + this);
      }
    }
    if (uploads() && sentHeaders.containsKey("content-range")) {
      throw new S3Error(Code.InvalidRequest, "An upload cannot have a Content-Range.");
    }
    requireOneOf(sentParameters, "versionId", "null");
    requireOneOf(sentHeaders, "x-amz-acl", "private", "bucket-owner-full-control");
    requireOneOf(sentHeaders, "x-amz-storage-class", "STANDARD");
    requireOneOf(sentHeaders, "x-amz-bucket-object-lock-enabled", "false");
    if (this != GetObject && this != HeadObject) {
      requireOneOf(sentHeaders, "if-none-match", "*");
    }
  }

  private static void requireOneOf(Map<String, String> sent, String name, String... values)
      throws S3Error {
    String value = sent.get(name);
    if (value != null && Stream.of(values).noneMatch(value::equalsIgnoreCase)) {
      throw notImplemented(name + " other than " + String.join(" or ", values));
    }
  }

  static S3Error notImplemented(String what) {
    return new S3Error(Code.NotImplemented, "OnceFS does not implement " + what + ".");
  }

  /** Whether the body is the content of an object or a part. */
  boolean uploads() {
    return this == PutObject || this == AppendObject || this == UploadPart;
  }

  /** Whether the body is an XML document. */
  boolean hasDocument() {
    return this == CreateBucket
        || this == PutBucketCors
        || this == PutBucketLifecycleConfiguration
        || this == PutObjectTagging
        || this == DeleteObjects
        || this == CompleteMultipartUpload;
  }
}
