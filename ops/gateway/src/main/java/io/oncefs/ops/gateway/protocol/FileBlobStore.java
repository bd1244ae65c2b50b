package io.oncefs.ops.gateway.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.store.Buckets;
import io.oncefs.ops.gateway.store.BulkDelete;
import io.oncefs.ops.gateway.store.Digests;
import io.oncefs.ops.gateway.store.Listing;
import io.oncefs.ops.gateway.store.MultipartUploads;
import io.oncefs.ops.gateway.store.ObjectInfo;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.ObjectStore;
import io.oncefs.ops.gateway.store.Preconditions;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.gateway.store.SegmentCopy;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.SdkResponses;
import org.gaul.s3proxy.blobstore.domain.MultipartUpload;
import org.gaul.s3proxy.checksum.FlexChecksum;
import org.gaul.s3proxy.checksum.MpuChecksums;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.BucketCannedACL;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CopyObjectResponse;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.CreateBucketResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadBucketRequest;
import software.amazon.awssdk.services.s3.model.HeadBucketResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListBucketsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectCannedACL;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.StorageClass;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/**
 * S3Proxy's view of the cluster, for one request. Content, stored headers and conditions come from
 * the {@link Exchange}, because S3Proxy does not see them.
 */
final class FileBlobStore implements BlobStore {
  private static final long PART_BYTES_MIN = 5 << 20;
  private static final long UPLOAD_BUFFERS_MAX = 8 << 20;

  private final Exchange exchange;
  private final String root;
  private final Appends appends;
  private @Nullable UploadCompletion completion;

  FileBlobStore(Exchange exchange, String root, Appends appends) {
    this.exchange = exchange;
    this.root = root;
    this.appends = appends;
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  /** Throws the exceptions by which S3Proxy tells failures apart. */
  private static <T> T call(Call<T> call) {
    try {
      return call.run();
    } catch (IOException failure) {
      ErrorResponse error = ErrorResponse.of(failure);
      S3Exception.Builder builder =
          switch (error.code()) {
            case "NoSuchKey" -> NoSuchKeyException.builder();
            case "NoSuchBucket" -> NoSuchBucketException.builder();
            default -> S3Exception.builder();
          };
      throw builder
          .awsErrorDetails(
              AwsErrorDetails.builder()
                  .errorCode(error.code())
                  .errorMessage(error.message())
                  .build())
          .statusCode(error.status())
          .build();
    }
  }

  private ObjectPath bucket(String name) {
    return call(() -> ObjectPath.ofBucket(root, name));
  }

  private ObjectPath object(String bucket, String key) {
    return call(() -> bucket(bucket).object(key));
  }

  private Buckets buckets() {
    return new Buckets(exchange.caller);
  }

  private ObjectStore objects() {
    return new ObjectStore(exchange.caller);
  }

  private MultipartUploads uploads() {
    return new MultipartUploads(exchange.caller);
  }

  private MultipartUploads.Upload upload(MultipartUpload named) throws IOException {
    return uploads().get(object(named.containerName(), named.blobName()), named.id());
  }

  @Override
  public ListBucketsResponse list() {
    return ListBucketsResponse.builder()
        .buckets(
            call(() -> buckets().list(root)).stream()
                .map(each ->
                    SdkResponses.bucket(each.name(), Instant.ofEpochMilli(each.createdMillis())))
                .toList())
        .build();
  }

  @Override
  public ListObjectsV2Response list(ListObjectsV2Request request) {
    String token = request.continuationToken();
    String startAfter = request.startAfter();
    if (token == null && startAfter != null) {
      call(() -> {
        Listing.checkStartAfter(
            exchange.caller,
            bucket(request.bucket()),
            Objects.requireNonNullElse(request.prefix(), ""),
            startAfter);
        return startAfter;
      });
    }
    String after =
        token == null ? startAfter : new String(Base64.getUrlDecoder().decode(token), UTF_8);
    Listing page =
        page(request.bucket(), request.prefix(), request.delimiter(), after, request.maxKeys());
    String next = page.next();
    return SdkResponses.objectsPage(
        contents(page),
        commonPrefixes(page),
        next == null
            ? null
            : Base64.getUrlEncoder().withoutPadding().encodeToString(next.getBytes(UTF_8)));
  }

  @Override
  public ListObjectsResponse listV1(ListObjectsRequest request) {
    Listing page =
        page(
            request.bucket(),
            request.prefix(),
            request.delimiter(),
            request.marker(),
            request.maxKeys());
    return ListObjectsResponse.builder()
        .contents(contents(page))
        .commonPrefixes(commonPrefixes(page))
        .nextMarker(page.next())
        .build();
  }

  private Listing page(
      String bucket,
      @Nullable String prefix,
      @Nullable String delimiter,
      @Nullable String after,
      int max) {
    return call(() -> {
      exchange.reserve(Listings.ENTRY_BYTES * max);
      return Listing.of(
          exchange.caller,
          bucket(bucket),
          Objects.requireNonNullElse(prefix, ""),
          Objects.requireNonNullElse(delimiter, ""),
          Objects.requireNonNullElse(after, ""),
          max,
          exchange.clock);
    });
  }

  private static List<S3Object> contents(Listing page) {
    List<S3Object> contents = new ArrayList<>();
    page.objects()
        .forEach((key, info) ->
            contents.add(
                SdkResponses.objectEntry(
                    key,
                    info.digests().etag(),
                    info.modified(),
                    info.size(),
                    StorageClass.STANDARD)));
    return contents;
  }

  private static List<CommonPrefix> commonPrefixes(Listing page) {
    return page.commonPrefixes().stream().map(SdkResponses::commonPrefix).toList();
  }

  @Override
  public HeadBucketResponse headBucket(HeadBucketRequest request) {
    return call(() -> {
      buckets().requireReadable(bucket(request.bucket()));
      return HeadBucketResponse.builder().build();
    });
  }

  @Override
  public CreateBucketResponse createContainer(CreateBucketRequest request) {
    return call(() -> {
      buckets().create(bucket(request.bucket()));
      return CreateBucketResponse.builder().build();
    });
  }

  @Override
  public void deleteBucket(String name) {
    call(() -> {
      uploads().deleteWith(bucket(name));
      return name;
    });
  }

  /**
   * This makes S3Proxy complete an upload before it begins the response, so that a failure gets its
   * own status. {@link Operation} refuses the requests for versions.
   */
  @Override
  public boolean supportsVersioning() {
    return exchange.operation == Operation.CompleteMultipartUpload;
  }

  /** S3Proxy asks for this to answer the repeated completion of an upload. */
  @Override
  public HeadObjectResponse blobMetadata(HeadObjectRequest request) {
    Digests digests = call(() -> objects().head(object(request.bucket(), request.key()))).digests();
    FlexChecksum algorithm = FlexChecksum.fromAlgorithmName(digests.algorithm());
    return HeadObjectResponse.builder()
        .eTag(digests.etag())
        .metadata(
            algorithm == null ? Map.of() : Map.of(algorithm.metadataKey(), digests.checksum()))
        .build();
  }

  @Override
  public ResponseInputStream<GetObjectResponse> getBlob(GetObjectRequest request) {
    throw new IllegalStateException("ObjectReads answers this");
  }

  /** Returns the memory that streaming so many bytes into a file takes. */
  static long uploadBuffers(long length) {
    return Math.min(UPLOAD_BUFFERS_MAX, 3 * length);
  }

  @Override
  public PutObjectResponse putBlob(PutObjectRequest request, InputStream unused) {
    ObjectPath object = object(request.bucket(), request.key());
    Digests digests =
        call(() -> exchange.operation == Operation.AppendObject ? append(object) : put(object));
    confirmChecksum(exchange.payload);
    LifecycleHeaders.addExpiration(exchange);
    return SdkResponses.putResponse(digests.etag());
  }

  private Digests put(ObjectPath object) throws IOException {
    exchange.reserveFor(exchange.payload);
    S3Request request = exchange.request;
    return objects()
        .put(object, exchange.payload, request.storedHeaders(), request.preconditions(""));
  }

  private Digests append(ObjectPath object) throws IOException {
    long offset = exchange.request.bytes("x-amz-write-offset-bytes");
    long length = exchange.payload.length();
    Map<String, String> headers = exchange.request.storedHeaders();
    if (length > Appends.BYTES_MAX) {
      throw new S3Error(Code.EntityTooLarge, "An append can have at most 8 MiB.");
    } else if (offset > 0
        && headers.keySet().stream().anyMatch(name -> name.startsWith("x-amz-"))) {
      throw new S3Error(Code.InvalidRequest, "An append cannot change the metadata of an object.");
    }
    exchange.reserve(3 * length);
    Digests digests =
        appends.append(
            exchange.caller,
            object,
            offset,
            exchange.payload.readWhole(),
            exchange.request.invocationId(),
            headers,
            exchange.request.preconditions(""));
    exchange.response.setHeader("x-amz-object-size", String.valueOf(offset + length));
    return digests;
  }

  private void confirmChecksum(Payload payload) {
    FlexChecksum algorithm = FlexChecksum.fromAlgorithmName(payload.digests().algorithm());
    if (algorithm != null) {
      exchange.response.setHeader(algorithm.header(), payload.digests().checksum());
    }
  }

  @Override
  public CopyObjectResponse copyBlob(CopyObjectRequest copy) {
    ObjectPath source = object(copy.sourceBucket(), copy.sourceKey());
    ObjectPath target = object(copy.destinationBucket(), copy.destinationKey());
    ObjectInfo info =
        call(() ->
            objects().findSegment(requireSameChecksum(source)) == null
                ? copyFile(source, target)
                : copySegment(source, target));
    LifecycleHeaders.addExpiration(exchange);
    return SdkResponses.copyResponse(info.digests().etag(), info.modified());
  }

  private ObjectInfo copyFile(ObjectPath source, ObjectPath target) throws IOException {
    S3Request request = exchange.request;
    return objects()
        .copy(
            source,
            request.preconditions("x-amz-copy-source-"),
            target,
            request.copiedHeaders(),
            request.preconditions(""));
  }

  private ObjectInfo copySegment(ObjectPath source, ObjectPath target) throws IOException {
    S3Request request = exchange.request;
    ObjectStore.Opened opened = objects().open(source);
    ObjectInfo segment = opened.info();
    request.preconditions("x-amz-copy-source-").require(segment);
    Map<String, String> headers = request.copiedHeaders().apply(segment.headers());
    ByteRange bytes = new ByteRange(0, segment.size());
    exchange.reserve(uploadBuffers(bytes.length()) + bytes.buffers());
    try (InputStream content = bytes.open(opened, exchange)) {
      return new SegmentCopy(exchange.caller)
          .run(
              segment,
              new Payload(content, bytes.length()),
              target,
              headers,
              request.preconditions(""));
    }
  }

  /** Refuses to change the checksum algorithm, because a copy does not read the content. */
  private ObjectPath requireSameChecksum(ObjectPath source) throws IOException {
    String wanted = exchange.request.header("x-amz-checksum-algorithm");
    if (wanted != null && !wanted.equalsIgnoreCase(objects().head(source).digests().algorithm())) {
      throw Operation.notImplemented("a copy with another checksum algorithm than its source");
    }
    return source;
  }

  /** S3Proxy also calls this for each key of a bulk delete, from several threads. */
  @Override
  public DeleteObjectResponse removeBlob(DeleteObjectRequest request) {
    return call(() -> {
      objects().delete(object(request.bucket(), request.key()), exchange.request.preconditions(""));
      return DeleteObjectResponse.builder().build();
    });
  }

  @Override
  public DeleteObjectsResponse removeBlobs(DeleteObjectsRequest request) {
    return call(() -> {
      buckets().require(bucket(request.bucket()));
      Map<ObjectIdentifier, ObjectPath> paths = unconditional(request);
      Set<ObjectPath> gone = new BulkDelete(exchange.caller).run(paths.values());
      List<DeletedObject> deleted = new ArrayList<>();
      List<ObjectIdentifier> rest = new ArrayList<>();
      for (ObjectIdentifier each : request.delete().objects()) {
        if (gone.contains(paths.get(each))) {
          deleted.add(DeletedObject.builder().key(each.key()).versionId(each.versionId()).build());
        } else {
          rest.add(each);
        }
      }
      DeleteObjectsResponse response =
          BlobStore.super.removeBlobs(
              request.toBuilder()
                  .delete(request.delete().toBuilder().objects(rest).build())
                  .build());
      deleted.addAll(response.deleted());
      return response.toBuilder().deleted(deleted).build();
    });
  }

  /** Returns the paths of the valid keys, unless the request has conditions. */
  private Map<ObjectIdentifier, ObjectPath> unconditional(DeleteObjectsRequest request)
      throws IOException {
    Map<ObjectIdentifier, ObjectPath> paths = new LinkedHashMap<>();
    if (exchange.request.preconditions("").equals(Preconditions.NONE)) {
      for (ObjectIdentifier each : request.delete().objects()) {
        try {
          paths.put(each, bucket(request.bucket()).object(each.key()));
        } catch (S3Error invalid) {
          // The single delete reports it.
        }
      }
    }
    return paths;
  }

  @Override
  public MultipartUpload initiateMultipartUpload(CreateMultipartUploadRequest request) {
    String id =
        call(() ->
            uploads()
                .create(
                    object(request.bucket(), request.key()),
                    Objects.requireNonNullElse(request.checksumAlgorithmAsString(), ""),
                    MpuChecksums.FULL_OBJECT.equals(request.checksumTypeAsString()),
                    exchange.request.storedHeaders()));
    LifecycleHeaders.addAbort(exchange, id);
    return new MultipartUpload(id, request);
  }

  @Override
  public UploadPartResponse uploadMultipartPart(
      MultipartUpload named, UploadPartRequest request, InputStream unused) {
    Digests digests = call(() -> new PartWrites(exchange).put(exchange.payload));
    confirmChecksum(exchange.payload);
    return SdkResponses.uploadedPart(digests.etag());
  }

  /**
   * Returns the parts of an upload that is being completed. S3Proxy takes an empty list to mean
   * that an earlier attempt has completed it, if the object has the expected ETag.
   */
  @Override
  public List<Part> listMultipartUpload(MultipartUpload named) {
    return call(() -> {
      try {
        completion = new UploadCompletion(exchange, upload(named));
        return completion.parts();
      } catch (S3Error ended) {
        if (ended.code() == Code.NoSuchUpload
            && uploads().hasProduced(exchange.object(), named.id())) {
          return List.of();
        }
        throw ended;
      }
    });
  }

  @Override
  public CompleteMultipartUploadResponse completeMultipartUpload(
      MultipartUpload named, CompleteMultipartUploadRequest request) {
    return SdkResponses.completeResponse(
        call(() -> Objects.requireNonNull(completion).complete(request.multipartUpload().parts())));
  }

  @Override
  public void abortMultipartUpload(MultipartUpload named) {
    call(() -> {
      uploads().abort(upload(named));
      return named;
    });
  }

  @Override
  public List<software.amazon.awssdk.services.s3.model.MultipartUpload> listMultipartUploads(
      String name) {
    throw new IllegalStateException("Listings answers this");
  }

  @Override
  public long getMinimumMultipartPartSize() {
    return PART_BYTES_MIN;
  }

  @Override
  public BucketCannedACL getContainerAccess(String name) {
    throw noAcls();
  }

  @Override
  public void setContainerAccess(String name, BucketCannedACL access) {
    throw noAcls();
  }

  @Override
  public ObjectCannedACL getBlobAccess(String bucket, String key) {
    throw noAcls();
  }

  @Override
  public void setBlobAccess(String bucket, String key, ObjectCannedACL access) {
    throw noAcls();
  }

  private static RuntimeException noAcls() {
    return new UncheckedIOException(Operation.notImplemented("ACLs"));
  }
}
