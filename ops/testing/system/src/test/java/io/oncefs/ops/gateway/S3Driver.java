package io.oncefs.ops.gateway;

import io.oncefs.client.OnceFs;
import io.oncefs.permissions.Driver;
import io.oncefs.permissions.Operation;
import io.oncefs.permissions.Operation.Account;
import io.oncefs.permissions.Operation.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/** Carries out the operations of the permission model with the AWS SDK. */
final class S3Driver implements Driver {
  private static final byte[] BYTE = {1};

  private final Function<Account, S3Client> clients;
  private final Driver directories;
  private final OnceFs admin;
  private int uploads;
  private int reads;
  private int listings;
  private int taggings;

  /**
   * @param directories sets the attributes of directories, most of which are no keys
   */
  S3Driver(Function<Account, S3Client> clients, Driver directories, OnceFs admin) {
    this.admin = admin;
    this.clients = clients;
    this.directories = directories;
  }

  @Override
  public Set<Kind> kinds() {
    return EnumSet.of(
        Kind.READ,
        Kind.GET_ATTRIBUTES,
        Kind.SET_ATTRIBUTE,
        Kind.LIST,
        Kind.APPEND,
        Kind.CREATE,
        Kind.REPLACE,
        Kind.COPY,
        Kind.DELETE_FILE);
  }

  @Override
  public boolean attempt(Operation operation) throws IOException {
    S3Client s3 = clients.apply(operation.user());
    String bucket = operation.path().split("/", 3)[1];
    String key = keyOf(operation.path());
    try {
      switch (operation.kind()) {
        case READ -> s3.getObjectAsBytes(it -> it.bucket(bucket).key(key));
        case GET_ATTRIBUTES -> describe(s3, bucket, key);
        case SET_ATTRIBUTE -> tag(s3, bucket, key);
        case LIST -> list(s3, bucket, key + "/");
        case APPEND ->
            s3.putObject(
                it -> it.bucket(bucket).key(key).writeOffsetBytes((long) operation.number()),
                RequestBody.fromBytes(BYTE));
        case CREATE -> put(s3, bucket, key);
        case REPLACE -> {
          // An upload replaces no log that has got an append in the last hour.
          admin.setModifiedTime(
              operation.path(), System.currentTimeMillis() - Duration.ofHours(2).toMillis());
          put(s3, bucket, key);
        }
        case COPY ->
            s3.copyObject(it ->
                it.sourceBucket(bucket)
                    .sourceKey(key)
                    .destinationBucket(bucket)
                    .destinationKey(keyOf(operation.other())));
        case DELETE_FILE -> s3.deleteObject(it -> it.bucket(bucket).key(key));
        default -> throw new UnsupportedOperationException(operation.toString());
      }
      return true;
    } catch (S3Exception failed) {
      if (failed.statusCode() == 404 && operation.kind() == Kind.SET_ATTRIBUTE) {
        return directories.attempt(operation);
      } else if (failed.statusCode() != 403) {
        throw failed;
      }
      return false;
    }
  }

  private static String keyOf(String path) {
    return path.split("/", 3)[2];
  }

  private void describe(S3Client s3, String bucket, String key) {
    switch (reads++ % 3) {
      case 0 -> s3.headObject(it -> it.bucket(bucket).key(key));
      case 1 -> s3.getObjectTagging(it -> it.bucket(bucket).key(key));
      default ->
          s3.getObjectAttributes(
              it -> it.bucket(bucket).key(key).objectAttributes(ObjectAttributes.E_TAG));
    }
  }

  private void tag(S3Client s3, String bucket, String key) {
    if (taggings++ % 2 == 0) {
      Tag tag = Tag.builder().key("a").value("b").build();
      s3.putObjectTagging(it -> it.bucket(bucket).key(key).tagging(all -> all.tagSet(tag)));
    } else {
      s3.deleteObjectTagging(it -> it.bucket(bucket).key(key));
    }
  }

  private void list(S3Client s3, String bucket, String prefix) {
    if (listings++ % 2 == 0) {
      s3.listObjectsV2(it -> it.bucket(bucket).prefix(prefix).delimiter("/"));
    } else {
      s3.listObjectVersions(it -> it.bucket(bucket).prefix(prefix).delimiter("/"));
    }
  }

  /** Every other upload is a multipart upload. */
  private void put(S3Client s3, String bucket, String key) {
    if (uploads++ % 2 == 0) {
      s3.putObject(it -> it.bucket(bucket).key(key), RequestBody.fromBytes(BYTE));
      return;
    }
    String id = s3.createMultipartUpload(it -> it.bucket(bucket).key(key)).uploadId();
    String etag =
        s3.uploadPart(
                it -> it.bucket(bucket).key(key).uploadId(id).partNumber(1),
                RequestBody.fromBytes(BYTE))
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    s3.completeMultipartUpload(
        it -> it.bucket(bucket).key(key).uploadId(id).multipartUpload(all -> all.parts(part)));
  }
}
