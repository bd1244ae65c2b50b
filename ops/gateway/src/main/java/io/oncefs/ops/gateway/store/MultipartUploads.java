package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileUpload;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.encryption.DecryptionCheck;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.runtime.real.DaemonPool;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A user's multipart uploads. Each is a directory in the staging area, with a file for each part
 * and one whose attributes describe the upload.
 *
 * <p>Completing concatenates clones of the parts, so it copies no data, and the upload stays intact
 * until the object is published. It can be repeated after any failure.
 *
 * <p>An upload whose parts are a copy of its own object keeps that file, so that no append is lost.
 * An upload belongs to the bucket that it was begun in, and not to a later one of the same name.
 */
public final class MultipartUploads {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final String DESCRIPTION = "/upload";
  private static final String TARGET = ObjectInfo.PREFIX + "target";
  private static final String BUCKET = ObjectInfo.PREFIX + "bucket";
  private static final String SOURCE = ObjectInfo.PREFIX + "source.";
  private static final String CHECKSUM = ObjectInfo.PREFIX + "checksum";

  /** A client looks an object up at most this long before it begins an upload that copies it. */
  private static final long LOOKUP_MILLIS_MAX = Duration.ofHours(1).toMillis();

  /** Concurrent clones share the masters' syncs. */
  private static final ExecutorService CLONES = DaemonPool.of("gateway-clones", 16);

  /**
   * An upload in progress.
   *
   * @param algorithm the algorithm of its checksums; empty for none
   * @param fullObject whether the object's checksum is of its bytes, and not of the parts'
   *     checksums
   */
  public record Upload(
      String id,
      ObjectPath object,
      String algorithm,
      boolean fullObject,
      Map<String, String> headers) {}

  /** An upload in a listing. */
  public record Summary(String id, String key, Instant initiated) {}

  private final Caller caller;
  private final OnceFs fs;
  private final Staging staging;
  private final ObjectStore objects;

  public MultipartUploads(Caller caller) {
    this.caller = caller;
    this.fs = caller.fs();
    this.staging = new Staging(caller);
    this.objects = new ObjectStore(caller);
  }

  private String directory(String id) {
    return staging.directory() + "/" + id;
  }

  private static S3Error missing() {
    return new S3Error(Code.NoSuchUpload, "The upload does not exist, or has ended.");
  }

  /** Begins an upload, and returns its id. */
  public String create(
      ObjectPath object, String algorithm, boolean fullObject, Map<String, String> headers)
      throws IOException {
    if (object.isDirectory()) {
      throw ObjectStore.directoryWithContent();
    }
    long bucket = new Buckets(caller).require(object).id();
    objects.checkWritable(object, Preconditions.NONE);
    String id = Staging.newId();
    ObjectInfo.withHeaders(fs.newFile(directory(id) + DESCRIPTION), headers)
        .attribute(TARGET, object.path().getBytes(UTF_8))
        .attribute(BUCKET, Long.toString(bucket).getBytes(UTF_8))
        .attribute(CHECKSUM, (algorithm + (fullObject ? " full" : "")).getBytes(UTF_8))
        .create();
    return id;
  }

  /** Returns the upload with an id, which may be any text, if it is for this object. */
  public Upload get(ObjectPath object, String id) throws IOException {
    try {
      Map<String, byte[]> stored =
          ID.matcher(id).matches() ? fs.attributes(directory(id) + DESCRIPTION) : Map.of();
      if (object.isDirectory()
          || !Arrays.equals(stored.get(TARGET), object.path().getBytes(UTF_8))
          || !belongsTo(
              new Buckets(caller).require(object), stored.get(BUCKET), fs.stat(directory(id)))) {
        throw missing();
      }
      String[] checksum =
          new String(stored.getOrDefault(CHECKSUM, new byte[0]), UTF_8).split(" ", -1);
      return new Upload(id, object, checksum[0], checksum.length > 1, ObjectInfo.headersIn(stored));
    } catch (NotFound ended) {
      throw missing();
    }
  }

  /** Uploads of version 0.2.0 do not name their bucket, but cannot be older than it. */
  private boolean belongsTo(FileInfo bucket, byte @Nullable [] named, FileInfo upload) {
    return named != null
        ? new String(named, UTF_8).equals(Long.toString(bucket.id()))
        : upload.createdMillis() >= bucket.createdMillis();
  }

  /** Whether an object is the result of the upload with an id. */
  public boolean hasProduced(ObjectPath object, String id) throws IOException {
    ObjectInfo current = objects.find(object);
    return current != null && current.parts().upload().equals(PartLayout.tokenOf(object, id));
  }

  /** Returns the uploads into a bucket. */
  public List<Summary> list(ObjectPath bucket) throws IOException {
    FileInfo directory = new Buckets(caller).requireReadable(bucket);
    String inside = bucket.path() + "/";
    List<Summary> uploads = new ArrayList<>();
    targets(directory)
        .forEach((each, target) -> {
          if (target.startsWith(inside)) {
            uploads.add(
                new Summary(
                    each.name(),
                    target.substring(inside.length()),
                    Instant.ofEpochMilli(each.createdMillis())));
          }
        });
    return uploads;
  }

  /** Deletes an empty bucket, and frees the user's uploads into it. Those of other users expire. */
  public void deleteWith(ObjectPath bucket) throws IOException {
    Buckets buckets = new Buckets(caller);
    Map<FileInfo, String> uploads = targets(buckets.require(bucket));
    buckets.delete(bucket);
    uploads.forEach((upload, target) -> {
      if (target.startsWith(bucket.path() + "/")) {
        staging.discard(upload.path());
      }
    });
  }

  /**
   * Returns the directories of the user's uploads, each with the path of its object. Those into an
   * earlier bucket with the name of this one are left out.
   */
  private Map<FileInfo, String> targets(FileInfo bucket) throws OnceFsException {
    List<FileInfo> all = fs.exists(staging.directory()) ? fs.list(staging.directory()) : List.of();
    List<String> descriptions = all.stream().map(each -> each.path() + DESCRIPTION).toList();
    Map<String, byte[]> stored = fs.attributeOfEach(descriptions, TARGET);
    Map<String, byte[]> buckets = fs.attributeOfEach(descriptions, BUCKET);
    Map<FileInfo, String> targets = new LinkedHashMap<>();
    for (FileInfo each : all) {
      byte[] target = stored.get(each.path() + DESCRIPTION);
      String path = target == null ? null : new String(target, UTF_8);
      if (path != null
          && (!path.startsWith(bucket.path() + "/")
              || belongsTo(bucket, buckets.get(each.path() + DESCRIPTION), each))) {
        targets.put(each, path);
      }
    }
    return targets;
  }

  /** Stores a part, in place of an earlier one with its number. */
  public Digests putPart(Upload upload, int number, Content content) throws IOException {
    return putPart(upload, number, content, Map.of());
  }

  /**
   * Stores a part that is a copy of a range of an object.
   *
   * @param source the version that the range is read from
   * @param conditions those of the request on the source
   */
  public Digests copyPart(
      Upload upload,
      int number,
      Content content,
      ObjectInfo source,
      long start,
      Preconditions conditions)
      throws IOException {
    FileInfo file = source.file();
    if (source.isSegment()) {
      SegmentCopy.checkTarget(fs, source, upload.object());
      return putPart(upload, number, content);
    } else if (!file.path().equals(upload.object().path())) {
      String refusal = new DecryptionCheck(fs).refusal(file.path(), upload.object().path());
      if (refusal != null) {
        throw new S3Error(
            Code.InvalidRequest,
            refusal + ", or with CopyObject, which aws uses below its multipart_threshold.");
      }
      return putPart(upload, number, content);
    }
    long end = start + content.length();
    String etags = conditions.ifMatch();
    boolean sizeKnown =
        end == source.size()
            || source.digests().areOfContent(file)
            || (etags != null && Preconditions.etagsIn(etags).contains(source.digests().etag()))
            || file.modifiedMillis() < initiated(upload.id()).toEpochMilli() - LOOKUP_MILLIS_MAX;
    OwnRange range =
        new OwnRange(
            file.id(), file.revisions().at(source.size()), source.size(), start, end, sizeKnown);
    return putPart(upload, number, content, Map.of(OwnRange.NAME, range.text()));
  }

  /** Returns when an upload with a valid id was begun. */
  public Instant initiated(String id) throws IOException {
    try {
      return Instant.ofEpochMilli(fs.stat(directory(id)).createdMillis());
    } catch (NotFound ended) {
      throw missing();
    }
  }

  private Digests putPart(
      Upload upload, int number, Content content, Map<String, String> attributes)
      throws IOException {
    String part = directory(upload.id()) + "/" + number;
    PartQuotas quotas = new PartQuotas(fs, upload.object());
    quotas.require(() -> bytesByTarget(upload), part, content.length());
    try (FileUpload file =
        staging.newFile(part, content, attributes, true).endsRecord(false).upload()) {
      file.write(content);
      file.publish();
    } catch (Trimmed byRetention) {
      throw Staging.trimmed();
    } catch (NotFound ended) {
      throw missing();
    }
    try {
      // Parts that arrive together have each passed the first check without the others.
      quotas.require(() -> bytesByTarget(upload), part, content.length());
    } catch (S3Error overQuota) {
      staging.discard(part);
      throw overQuota;
    }
    return content.digests();
  }

  /** Returns the bytes that the user's unfinished uploads hold, by the path of their object. */
  private Map<String, Long> bytesByTarget(Upload upload) throws OnceFsException {
    Map<String, Long> bytes = new HashMap<>();
    for (Map.Entry<FileInfo, String> each : targets(fs.stat(upload.object().bucket())).entrySet()) {
      try {
        long sum = fs.list(each.getKey().path()).stream().mapToLong(FileInfo::length).sum();
        bytes.merge(each.getValue(), sum, Long::sum);
      } catch (NotFound ended) {
        // The upload has ended, so it holds no bytes.
      }
    }
    return bytes;
  }

  /**
   * Records the permissions of an object that a part is copied from. They limit those of the
   * completed object.
   */
  public void addSource(Upload upload, ObjectInfo source) throws IOException {
    if (!caller.secure()) {
      return;
    }
    FilePermissions permissions =
        fs.permissionsForCopy(source.file().path(), upload.object().path());
    byte[] value =
        (Integer.toOctalString(permissions.mode()) + " " + permissions.group()).getBytes(UTF_8);
    try {
      // Each distinct value has its own name, so concurrent parts do not overwrite each other's.
      fs.setAttribute(
          directory(upload.id()) + DESCRIPTION, SOURCE + UUID.nameUUIDFromBytes(value), value);
    } catch (NotFound ended) {
      throw missing();
    }
  }

  private List<FilePermissions> sourcesOf(Upload upload) throws OnceFsException {
    if (!caller.secure()) {
      return List.of();
    }
    return fs.attributes(directory(upload.id()) + DESCRIPTION).entrySet().stream()
        .filter(each -> each.getKey().startsWith(SOURCE))
        .map(each -> new String(each.getValue(), UTF_8).split(" ", 2))
        .map(words -> new FilePermissions("", words[1], Integer.parseInt(words[0], 8)))
        .toList();
  }

  /** Returns the parts by their numbers. */
  public SortedMap<Integer, ObjectInfo> parts(Upload upload) throws IOException {
    try {
      List<FileInfo> files =
          fs.list(directory(upload.id())).stream()
              .filter(each -> each.name().matches("\\d{1,5}"))
              .toList();
      Map<String, byte[]> digests = digestsOf(files);
      SortedMap<Integer, ObjectInfo> parts = new TreeMap<>();
      for (FileInfo each : files) {
        parts.put(
            Integer.valueOf(each.name()),
            new ObjectInfo(each, Digests.of(each, digests.get(each.path()))));
      }
      return parts;
    } catch (NotFound ended) {
      throw missing();
    }
  }

  private Map<String, byte[]> digestsOf(List<FileInfo> files) throws OnceFsException {
    return fs.attributeOfEach(files.stream().map(FileInfo::path).toList(), Digests.ATTRIBUTE);
  }

  /**
   * Publishes the object and ends the upload.
   *
   * @param parts in order, as {@link #parts} returned them
   * @return the digests of the object, which differ from the given ones if it is a log that was
   *     kept
   */
  public Digests complete(
      Upload upload, List<ObjectInfo> parts, Digests digests, Preconditions conditions)
      throws IOException {
    objects.checkWritable(upload.object(), conditions);
    Map<String, byte[]> stored =
        fs.attributeOfEach(
            parts.stream().map(each -> each.file().path()).toList(),
            ObjectInfo.PREFIX + OwnRange.NAME);
    List<OwnRange> ranges =
        parts.stream()
            .map(each -> OwnRange.of(stored.get(each.file().path())))
            .filter(Objects::nonNull)
            .toList();
    Digests result = digests;
    if (ranges.isEmpty()) {
      try {
        publish(upload, parts, digests, conditions);
      } catch (ReadOnly refused) {
        if (!refused.isRefusedByLock()) {
          throw refused;
        }
        result =
            objects
                .requireRepetition(upload.object(), digests, upload.headers(), refused)
                .digests();
      }
    } else {
      result = completeOwnCopy(upload, parts, ranges, digests, conditions);
    }
    staging.discard(directory(upload.id()));
    return result;
  }

  /**
   * Keeps the file if the parts are a whole copy of it. Otherwise replaces it only if the client
   * has seen all of it.
   */
  private Digests completeOwnCopy(
      Upload upload,
      List<ObjectInfo> parts,
      List<OwnRange> ranges,
      Digests digests,
      Preconditions conditions)
      throws IOException {
    for (int attempt = 0; attempt < ObjectStore.ATTEMPTS; attempt++) {
      ObjectInfo current = objects.head(upload.object());
      if (current.parts().upload().equals(PartLayout.tokenOf(upload.object(), upload.id()))) {
        return current.digests();
      }
      conditions.require(current);
      boolean whole = ranges.size() == parts.size() && OwnRange.areWhole(ranges);
      if (!ranges.stream().allMatch(each -> each.isStillIn(current.file()))
          || !(whole || OwnRange.haveSeen(ranges, current.size()))) {
        throw new S3Error(
            Code.PreconditionFailed,
            "The upload copies parts of its own object, which may have changed since its size was"
                + " read. Begin it again, with x-amz-copy-source-if-match.");
      } else if (!whole) {
        publish(
            upload, parts, digests, new Preconditions(current.digests().etag(), null, null, null));
        return digests;
      }
      ObjectInfo updated =
          objects.update(current, upload.headers(), digests, PartLayout.of(upload, parts));
      if (updated != null) {
        return updated.digests();
      }
    }
    throw S3Error.contended(upload.object().key());
  }

  private void publish(
      Upload upload, List<ObjectInfo> parts, Digests digests, Preconditions conditions)
      throws IOException {
    String work = staging.newPath();
    try {
      String whole = work + "/object";
      ObjectInfo.withHeaders(fs.newFile(whole), upload.headers()).create();
      FileInfo file = fs.concat(whole, cloneAll(parts, work));
      Staging.requireWhole(file, parts.stream().mapToLong(each -> each.file().length()).sum());
      digests.store(fs, file);
      fs.setAttribute(
          whole, PartLayout.ATTRIBUTE, PartLayout.of(upload, parts).encode(digests.etag()));
      fs.endRecord(file);
      // Cloning many parts takes a while, in which the bucket may have been deleted.
      objects.publish(
          whole, get(upload.object(), upload.id()).object(), conditions, sourcesOf(upload));
    } finally {
      staging.discard(work);
    }
  }

  private List<String> cloneAll(List<ObjectInfo> parts, String work) throws IOException {
    List<Future<FileInfo>> pending = new ArrayList<>();
    for (ObjectInfo each : parts) {
      pending.add(
          CLONES.submit(() -> fs.clone(each.file().path(), work + "/" + each.file().name())));
    }
    List<FileInfo> clones = new ArrayList<>();
    try {
      for (Future<FileInfo> each : pending) {
        clones.add(each.get());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new S3Error(Code.ServiceUnavailable, "The gateway is stopping.");
    } catch (ExecutionException failed) {
      // If an earlier attempt has just completed the upload, the next one finds the object.
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    } finally {
      pending.forEach(each -> each.cancel(false));
    }
    // A clone has the attributes of its source, which tell whether a part was replaced meanwhile.
    Map<String, byte[]> digests = digestsOf(clones);
    for (int i = 0; i < parts.size(); i++) {
      ObjectInfo part = parts.get(i);
      if (!Digests.of(part.file(), digests.get(clones.get(i).path())).equals(part.digests())
          || !part.digests().areOfContent(part.file())) {
        throw S3Error.contended("part " + part.file().name());
      }
    }
    return clones.stream().map(FileInfo::path).toList();
  }

  /** Ends an upload and frees its parts. */
  public void abort(Upload upload) throws IOException {
    try {
      fs.delete(directory(upload.id()), true);
    } catch (NotFound ended) {
      throw missing();
    }
    fs.emptyTrash(directory(upload.id()));
  }
}
