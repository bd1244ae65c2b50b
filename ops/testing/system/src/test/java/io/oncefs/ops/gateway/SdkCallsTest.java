package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.SdkClients.errorOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.client.StoragePolicy;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CopyPartResult;
import software.amazon.awssdk.services.s3.model.GetObjectAttributesResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.ObjectPart;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.s3.model.Tagging;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;
import software.amazon.awssdk.transfer.s3.S3TransferManager;

/** The AWS SDK for Java with its default settings, compared with simple models. */
@org.junit.jupiter.api.Tag("long")
class SdkCallsTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(2);

  private static final int PART_BYTES = 5 << 20;
  private static Gateway gateway;
  private static AccessKey key;
  private static S3Client s3;
  private static OnceFs fs;

  private final Random random = new Random(1);
  private String bucket;

  @BeforeAll
  static void start() throws Exception {
    fs = CLUSTER.fs();
    key = new AccessKeys(fs).create("alice", List.of());
    gateway = SdkClients.startGateway(CLUSTER.masters(), TlsSettings.PLAINTEXT);
    // This is the default HTTP client, but the class path of the tests has two.
    s3 =
        SdkClients.at(S3Client.builder(), gateway, key)
            .httpClientBuilder(Apache5HttpClient.builder())
            .build();
  }

  @AfterAll
  static void stop() {
    s3.close();
    gateway.close();
  }

  @BeforeEach
  void createBucket(TestInfo test) {
    bucket = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
    s3.createBucket(it -> it.bucket(bucket));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void put(String name, byte[] content) {
    s3.putObject(it -> it.bucket(bucket).key(name), RequestBody.fromBytes(content));
  }

  private List<String> keys() {
    return s3.listObjectsV2(it -> it.bucket(bucket)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  private CompletedPart part(String name, String id, int number, byte[] content) {
    UploadPartResponse part =
        s3.uploadPart(
            it -> it.bucket(bucket).key(name).uploadId(id).partNumber(number),
            RequestBody.fromBytes(content));
    return CompletedPart.builder()
        .partNumber(number)
        .eTag(part.eTag())
        .checksumCRC32(part.checksumCRC32())
        .build();
  }

  private void complete(String name, String id, List<CompletedPart> parts) {
    s3.completeMultipartUpload(
        it -> it.bucket(bucket).key(name).uploadId(id).multipartUpload(all -> all.parts(parts)));
  }

  @Test
  void theTransferManagerDownloadsWhatItUploadedAndCopied(@TempDir Path work) throws IOException {
    // The transfer manager builds this client when it is given none.
    try (S3AsyncClient client =
            SdkClients.at(S3AsyncClient.builder(), gateway, key).multipartEnabled(true).build();
        S3TransferManager transfers = S3TransferManager.builder().s3Client(client).build()) {
      for (int length : List.of(0, 1_000, (17 << 20) + 1)) {
        Path source = Files.write(work.resolve("source"), bytes(length));
        Path target = work.resolve("target" + length);
        transfers
            .uploadFile(
                it -> it.source(source).putObjectRequest(put -> put.bucket(bucket).key("up")))
            .completionFuture()
            .join();
        transfers
            .copy(it ->
                it.copyObjectRequest(copy ->
                    copy.sourceBucket(bucket)
                        .sourceKey("up")
                        .destinationBucket(bucket)
                        .destinationKey("copy")))
            .completionFuture()
            .join();
        for (String name : List.of("up", "copy")) {
          transfers
              .downloadFile(it ->
                  it.destination(target).getObjectRequest(get -> get.bucket(bucket).key(name)))
              .completionFuture()
              .join();
          assertEquals(-1, Files.mismatch(source, target), name + " of " + length);
          Files.delete(target);
        }
      }
    }
    assertEquals(3, s3.headObject(it -> it.bucket(bucket).key("up").partNumber(1)).partsCount());
  }

  @Test
  void anObjectKeepsItsPartsUntilItChanges() throws IOException {
    List<byte[]> pieces = List.of(bytes(PART_BYTES), bytes(PART_BYTES + 1), bytes(7));
    String id =
        s3.createMultipartUpload(it -> it.bucket(bucket).key("k").checksumAlgorithm("CRC32"))
            .uploadId();
    put("last", pieces.get(2));
    CopyPartResult copied =
        s3.uploadPartCopy(it ->
                it.sourceBucket(bucket)
                    .sourceKey("last")
                    .destinationBucket(bucket)
                    .destinationKey("k")
                    .uploadId(id)
                    .partNumber(9))
            .copyPartResult();
    List<CompletedPart> parts =
        List.of(
            part("k", id, 1, pieces.get(0)),
            part("k", id, 5, pieces.get(1)),
            CompletedPart.builder()
                .partNumber(9)
                .eTag(copied.eTag())
                .checksumCRC32(copied.checksumCRC32())
                .build());
    List<String> checksums = parts.stream().map(CompletedPart::checksumCRC32).toList();
    assertEquals(
        List.of(checksums.subList(0, 2), checksums.subList(2, 3)),
        s3.listPartsPaginator(it -> it.bucket(bucket).key("k").uploadId(id).maxParts(2)).stream()
            .map(page -> page.parts().stream().map(Part::checksumCRC32).toList())
            .toList());
    complete("k", id, parts);

    for (int number : List.of(1, 2, 3)) {
      ResponseBytes<GetObjectResponse> got =
          s3.getObjectAsBytes(
              it -> it.bucket(bucket).key("k").partNumber(number).checksumMode("ENABLED"));
      assertArrayEquals(pieces.get(number - 1), got.asByteArray());
      assertEquals(3, got.response().partsCount());
      assertEquals(checksums.get(number - 1), got.response().checksumCRC32());
    }
    assertEquals(
        "InvalidPartNumber",
        errorOf(() -> s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").partNumber(4))));
    GetObjectAttributesResponse attributes =
        s3.getObjectAttributes(it ->
            it.bucket(bucket)
                .key("k")
                .objectAttributes(ObjectAttributes.knownValues())
                .partNumberMarker(1)
                .maxParts(1));
    HeadObjectResponse head =
        s3.headObject(it -> it.bucket(bucket).key("k").checksumMode("ENABLED"));
    assertEquals(
        List.of(
            head.eTag(), head.contentLength(), head.checksumCRC32(), head.lastModified(), 3, true),
        List.of(
            '"' + attributes.eTag() + '"',
            attributes.objectSize(),
            attributes.checksum().checksumCRC32(),
            attributes.lastModified(),
            attributes.objectParts().totalPartsCount(),
            attributes.objectParts().isTruncated()));
    assertEquals(
        List.of(
            ObjectPart.builder()
                .partNumber(2)
                .size(PART_BYTES + 1L)
                .checksumCRC32(checksums.get(1))
                .build()),
        attributes.objectParts().parts());

    // A grown object is one part, except for a download that began before.
    CLUSTER.write("/" + bucket + "/k", "!");
    assertEquals(
        head.contentLength() + 1,
        s3.headObject(it -> it.bucket(bucket).key("k").partNumber(1)).contentLength());
    assertArrayEquals(
        pieces.get(2),
        s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").partNumber(3).ifMatch(head.eTag()))
            .asByteArray());
  }

  @Test
  void aRangeMatchesAnEarlierEtagOnlyIfItsBytesAreUnchanged() throws IOException {
    record Version(int file, String content) {}
    Map<String, Version> versions = new LinkedHashMap<>();
    Set<String> outcomes = new HashSet<>();
    String path = "/" + bucket + "/log";
    String content = "";
    int file = 0;
    int shortestCut = 0;
    for (int step = 0; step < 60; step++) {
      String text = HexFormat.of().formatHex(bytes(4));
      if (step % 12 == 0) {
        String ifMatch = step == 0 ? null : "*";
        s3.putObject(
            it -> it.bucket(bucket).key("log").ifMatch(ifMatch), RequestBody.fromString(text));
        content = text;
        file++;
        shortestCut = Integer.MAX_VALUE;
      } else if (random.nextInt(6) == 0 && content.length() > 2) {
        content = content.substring(0, 2 + random.nextInt(content.length() - 2));
        fs.truncate(path, content.length());
        shortestCut = Math.min(shortestCut, content.length());
      } else {
        try (Appender log = fs.appender(path).open()) {
          log.append(text.getBytes(UTF_8));
        }
        content += text;
      }
      String current = s3.headObject(it -> it.bucket(bucket).key("log")).eTag();
      versions.put(current, new Version(file, content));

      for (String etag :
          List.copyOf(versions.keySet())
              .subList(Math.max(0, versions.size() - 4), versions.size())) {
        Version version = versions.get(etag);
        GetObjectRequest get =
            GetObjectRequest.builder()
                .bucket(bucket)
                .key("log")
                .range("bytes=1-")
                .ifMatch(etag)
                .build();
        if (etag.equals(current)
            || (version.file == file && version.content.length() <= shortestCut)) {
          ResponseBytes<GetObjectResponse> got = s3.getObjectAsBytes(get);
          assertEquals(version.content.substring(1), got.asUtf8String(), "step " + step);
          assertEquals(etag, got.response().eTag());
          outcomes.add(
              etag.equals(current) ? "current" : etag.contains("-") ? "appended" : "uploaded");
        } else {
          assertEquals(
              "PreconditionFailed", errorOf(() -> s3.getObjectAsBytes(get)), "step " + step);
          outcomes.add(version.file == file ? "cut" : "replaced");
        }
      }
    }
    assertEquals(Set.of("current", "appended", "uploaded", "cut", "replaced"), outcomes);
  }

  @Test
  void anEarlierEtagAlsoServesAPartCopyButNotNewBytesOrAWholeRead() throws IOException {
    put("log", "old".getBytes(UTF_8));
    String etag = s3.headObject(it -> it.bucket(bucket).key("log")).eTag();
    CLUSTER.write("/" + bucket + "/log", "new");
    for (String range : Arrays.asList("bytes=3-", null)) {
      assertEquals(
          "PreconditionFailed",
          errorOf(() ->
              s3.getObjectAsBytes(it -> it.bucket(bucket).key("log").ifMatch(etag).range(range))));
    }
    String id = s3.createMultipartUpload(it -> it.bucket(bucket).key("copy")).uploadId();
    assertEquals(
        etag,
        s3.uploadPartCopy(it ->
                it.sourceBucket(bucket)
                    .sourceKey("log")
                    .copySourceIfMatch(etag)
                    .copySourceRange("bytes=0-2")
                    .destinationBucket(bucket)
                    .destinationKey("copy")
                    .uploadId(id)
                    .partNumber(1))
            .copyPartResult()
            .eTag());
  }

  @Test
  void versionsAndUploadsAreListedLikeObjects() {
    List<String> names =
        List.of("a b+%&<", "a-b", "a/1", "a/2", "a/b/1", "b", "c-d/e", "\ue000", "😀");
    Map<String, Set<String>> uploads = new HashMap<>();
    for (String name : names) {
      put(name, bytes(1));
      for (int i = random.nextInt(3); i >= 0; i--) {
        uploads
            .computeIfAbsent(name, none -> new HashSet<>())
            .add(s3.createMultipartUpload(it -> it.bucket(bucket).key(name)).uploadId());
      }
    }
    assertEquals(
        names,
        s3.listMultipartUploads(it -> it.bucket(bucket)).uploads().stream()
            .map(each -> each.key())
            .distinct()
            .toList());
    for (int step = 0; step < 12; step++) {
      String prefix = pick(List.of("", "", "a", "a/"));
      String delimiter = pick(Arrays.asList(null, "/", "-"));
      String encoding = pick(Arrays.asList(null, "url"));
      int max = 1 + random.nextInt(4);
      List<String> expectedVersions = new ArrayList<>();
      List<String> expectedUploads = new ArrayList<>();
      for (String name : names.stream().filter(each -> each.startsWith(prefix)).toList()) {
        int at = delimiter == null ? -1 : name.indexOf(delimiter, prefix.length());
        if (at < 0) {
          expectedVersions.add(name + " null true 1");
          uploads.get(name).forEach(id -> expectedUploads.add(name + " " + id));
        } else if (!expectedVersions.contains(name.substring(0, at + 1))) {
          expectedVersions.add(name.substring(0, at + 1));
          expectedUploads.add(name.substring(0, at + 1));
        }
      }

      List<String> versions = new ArrayList<>();
      for (ListObjectVersionsResponse page :
          s3.listObjectVersionsPaginator(it ->
              it.bucket(bucket)
                  .prefix(prefix)
                  .delimiter(delimiter)
                  .encodingType(encoding)
                  .maxKeys(max))) {
        assertTrue(page.versions().size() + page.commonPrefixes().size() <= max);
        page.versions()
            .forEach(each ->
                versions.add(
                    each.key()
                        + " "
                        + each.versionId()
                        + " "
                        + each.isLatest()
                        + " "
                        + each.size()));
        page.commonPrefixes().forEach(each -> versions.add(each.prefix()));
      }
      assertEquals(sorted(expectedVersions), sorted(versions), "step " + step);
      List<String> listed = new ArrayList<>();
      for (ListMultipartUploadsResponse page :
          s3.listMultipartUploadsPaginator(it ->
              it.bucket(bucket)
                  .prefix(prefix)
                  .delimiter(delimiter)
                  .encodingType(encoding)
                  .maxUploads(max))) {
        assertTrue(page.uploads().size() + page.commonPrefixes().size() <= max);
        page.uploads().forEach(each -> listed.add(each.key() + " " + each.uploadId()));
        page.commonPrefixes().forEach(each -> listed.add(each.prefix()));
      }
      assertEquals(sorted(expectedUploads), sorted(listed), "step " + step);
    }

    // A client that empties a bucket removes each page before it asks for the next.
    s3.listMultipartUploadsPaginator(it -> it.bucket(bucket).maxUploads(1))
        .uploads()
        .forEach(each ->
            s3.abortMultipartUpload(
                it -> it.bucket(bucket).key(each.key()).uploadId(each.uploadId())));
    s3.listObjectVersionsPaginator(it -> it.bucket(bucket).maxKeys(2))
        .versions()
        .forEach(each ->
            s3.deleteObject(it -> it.bucket(bucket).key(each.key()).versionId(each.versionId())));
    assertEquals(List.of(), s3.listMultipartUploads(it -> it.bucket(bucket)).uploads());
    s3.deleteBucket(it -> it.bucket(bucket));
  }

  private static List<String> sorted(List<String> items) {
    return items.stream().sorted().toList();
  }

  private static Tagging tagging(Map<String, String> tags) {
    return Tagging.builder()
        .tagSet(
            tags.entrySet().stream()
                .map(each -> Tag.builder().key(each.getKey()).value(each.getValue()).build())
                .toList())
        .build();
  }

  @Test
  void tagsAndMetadataFollowPutsCopiesAndUploads() {
    record Stored(Map<String, String> tags, Map<String, String> metadata) {}
    Map<String, Stored> model = new HashMap<>();
    for (int step = 0; step < 40; step++) {
      String name = step < 2 ? "k" + step : "k" + random.nextInt(2);
      String other = name.equals("k0") ? "k1" : "k0";
      Map<String, String> tags = new HashMap<>();
      for (int i = random.nextInt(3); i > 0; i--) {
        tags.put(pick(List.of("a", "A", "b c", "ü=&+")), pick(List.of("", " 1 ", "<日本>%")));
      }
      Stored sent = new Stored(tags, Map.of("step", String.valueOf(step)));
      Stored old = model.get(name);
      switch (step < 2 ? 0 : random.nextInt(6)) {
        case 0 -> {
          s3.putObject(
              it -> it.bucket(bucket).key(name).metadata(sent.metadata).tagging(tagging(tags)),
              RequestBody.fromString("x"));
          model.put(name, sent);
        }
        case 1 -> {
          String id =
              s3.createMultipartUpload(it ->
                      it.bucket(bucket).key(name).metadata(sent.metadata).tagging(tagging(tags)))
                  .uploadId();
          complete(name, id, List.of(part(name, id, 1, bytes(1))));
          model.put(name, sent);
        }
        case 2 -> {
          String etag = s3.headObject(it -> it.bucket(bucket).key(name)).eTag();
          s3.putObjectTagging(it -> it.bucket(bucket).key(name).tagging(tagging(tags)));
          assertEquals(etag, s3.headObject(it -> it.bucket(bucket).key(name)).eTag());
          model.put(name, new Stored(tags, old.metadata));
        }
        case 3 -> {
          s3.deleteObjectTagging(it -> it.bucket(bucket).key(name));
          model.put(name, new Stored(Map.of(), old.metadata));
        }
        default -> {
          boolean newTags = random.nextBoolean();
          boolean newMetadata = random.nextBoolean();
          s3.copyObject(it ->
              it.sourceBucket(bucket)
                  .sourceKey(other)
                  .destinationBucket(bucket)
                  .destinationKey(name)
                  .tagging(tagging(tags))
                  .taggingDirective(newTags ? "REPLACE" : "COPY")
                  .metadata(sent.metadata)
                  .metadataDirective(newMetadata ? "REPLACE" : "COPY"));
          Stored source = model.get(other);
          model.put(
              name,
              new Stored((newTags ? sent : source).tags, (newMetadata ? sent : source).metadata));
        }
      }
      GetObjectResponse got = s3.getObjectAsBytes(it -> it.bucket(bucket).key(name)).response();
      Map<String, String> stored =
          s3.getObjectTagging(it -> it.bucket(bucket).key(name)).tagSet().stream()
              .collect(Collectors.toMap(Tag::key, Tag::value));
      assertEquals(model.get(name), new Stored(stored, got.metadata()), "step " + step);
      assertEquals(stored.isEmpty() ? null : stored.size(), got.tagCount());
    }
  }

  @Test
  void tagsHaveTheLimitsOfS3() {
    Map<String, String> most = new HashMap<>();
    for (int i = 0; i < 10; i++) {
      most.put(i + "日".repeat(127), "本".repeat(256));
    }
    put("k", bytes(1));
    s3.putObjectTagging(it -> it.bucket(bucket).key("k").tagging(tagging(most)));
    most.put("eleventh", "");
    for (Map<String, String> invalid :
        List.of(most, Map.of("", "v"), Map.of("k".repeat(129), ""), Map.of("k", "v".repeat(257)))) {
      assertEquals(
          "InvalidTag",
          errorOf(() ->
              s3.putObjectTagging(it -> it.bucket(bucket).key("k").tagging(tagging(invalid)))));
    }
    assertEquals(
        "InvalidTag",
        errorOf(() ->
            s3.putObject(
                it -> it.bucket(bucket).key("k").tagging("a=1&a=2"), RequestBody.empty())));
    assertEquals(
        "NoSuchKey", errorOf(() -> s3.deleteObjectTagging(it -> it.bucket(bucket).key("absent"))));
    assertEquals(10, s3.getObjectTagging(it -> it.bucket(bucket).key("k")).tagSet().size());
  }

  @Test
  void aListingShowsNoDirectoryThatExistsOnlyForItsKeys() throws Exception {
    ExecutorService writer = Executors.newSingleThreadExecutor();
    try {
      Future<?> writes =
          writer.submit(() -> {
            for (int round = 0; round < 6; round++) {
              put("a/b/c/key", bytes(1));
              s3.deleteObject(it -> it.bucket(bucket).key("a/b/c/key"));
              // These directories are not the gateway's, so they appear together with the file.
              fs.create("/" + bucket + "/d/e/f/key");
              s3.deleteObject(it -> it.bucket(bucket).key("d/e/f/key"));
            }
            return null;
          });
      while (!writes.isDone()) {
        assertEquals(List.of(), keys().stream().filter(each -> each.endsWith("/")).toList());
      }
      writes.get();
    } finally {
      writer.shutdownNow();
    }
    assertEquals(List.of(), fs.list("/" + bucket));

    // A directory that someone has made is a key, but one that is left over is not.
    put("left/over/key", bytes(1));
    fs.delete("/" + bucket + "/left/over/key", false);
    fs.mkdir("/" + bucket + "/made");
    assertEquals(List.of("made/"), keys());
    assertEquals("BucketNotEmpty", errorOf(() -> s3.deleteBucket(it -> it.bucket(bucket))));
    s3.deleteObject(it -> it.bucket(bucket).key("made/"));
    s3.deleteBucket(it -> it.bucket(bucket));
  }

  @Test
  void anEtagDoesNotValidateAFileThatWasRewrittenInPlace() throws IOException {
    for (int size : List.of(4, 5 << 20)) {
      String name = "k" + size;
      String path = "/" + bucket + "/" + name;
      fs.newFile(path).put(new ByteArrayInputStream(new byte[size]));
      for (String letter : List.of("a", "b")) {
        String old = s3.headObject(it -> it.bucket(bucket).key(name)).eTag();
        fs.truncate(path, 0);
        try (OutputStream out = fs.appender(path).open().outputStream()) {
          out.write(letter.repeat(size).getBytes(UTF_8));
        }
        if (size >= 5 << 20) {
          assertEquals(
              "PreconditionFailed",
              errorOf(() ->
                  s3.getObjectAsBytes(
                      it -> it.bucket(bucket).key(name).range("bytes=2-3").ifMatch(old))));
        }
        assertEquals(
            size,
            s3.getObjectAsBytes(it -> it.bucket(bucket).key(name).ifNoneMatch(old))
                .asByteArray()
                .length);
        String etag = s3.headObject(it -> it.bucket(bucket).key(name).ifNoneMatch(old)).eTag();
        assertEquals(
            etag, s3.listObjects(it -> it.bucket(bucket).prefix(name)).contents().get(0).eTag());
        assertEquals(
            letter.repeat(2),
            s3.getObjectAsBytes(it -> it.bucket(bucket).key(name).range("bytes=2-3").ifMatch(etag))
                .asUtf8String());
      }
    }
  }

  @Test
  void aTreeThatWasCopiedLeavesNoKeyBehind() throws IOException {
    fs.create("/" + bucket + "/t/sub/key");
    fs.setAttribute("/" + bucket + "/t", "oncefs.copy", new byte[1]);
    s3.deleteObject(it -> it.bucket(bucket).key("t/sub/key"));
    assertEquals(List.of(), fs.list("/" + bucket));
  }

  @Test
  void aDirectoryWithAStoragePolicyOutlivesItsLastKey() throws IOException {
    String directory = "/" + bucket + "/logs";
    fs.create(directory + "/key");
    fs.setStoragePolicy(directory, StoragePolicy.REPLICATED);
    s3.deleteObject(it -> it.bucket(bucket).key("logs/key"));
    assertEquals(directory, fs.storagePolicy(directory).orElseThrow().path());
  }
}
