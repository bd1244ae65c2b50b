package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileUpload;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.runtime.real.DaemonPool;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/**
 * A user's multipart uploads. Each is a directory in the staging area, with a file for each part
 * and one whose attributes describe the upload.
 *
 * <p>Completing concatenates clones of the parts, so it copies no data, and the upload stays intact
 * until the object is published. It can be repeated after any failure.
 */
public final class MultipartUploads {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final String DESCRIPTION = "/upload";
  private static final String TARGET = ObjectInfo.PREFIX + "target";
  private static final String SOURCE = ObjectInfo.PREFIX + "source.";
  private static final String CHECKSUM = ObjectInfo.PREFIX + "checksum";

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
    objects.checkWritable(object, Preconditions.NONE);
    String id = Staging.newId();
    ObjectInfo.withHeaders(fs.newFile(directory(id) + DESCRIPTION), headers)
        .attribute(TARGET, object.path().getBytes(UTF_8))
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
          || !Arrays.equals(stored.get(TARGET), object.path().getBytes(UTF_8))) {
        throw missing();
      }
      String[] checksum =
          new String(stored.getOrDefault(CHECKSUM, new byte[0]), UTF_8).split(" ", -1);
      return new Upload(id, object, checksum[0], checksum.length > 1, ObjectInfo.headersIn(stored));
    } catch (NotFound ended) {
      throw missing();
    }
  }

  /** Whether an object is the result of the upload with an id. */
  public boolean hasProduced(ObjectPath object, String id) throws IOException {
    ObjectInfo current = objects.find(object);
    return current != null && current.parts().upload().equals(PartLayout.tokenOf(object, id));
  }

  /** Returns the uploads into a bucket. */
  public List<Summary> list(ObjectPath bucket) throws IOException {
    new Buckets(caller).requireReadable(bucket);
    String inside = bucket.path() + "/";
    List<Summary> uploads = new ArrayList<>();
    targets()
        .forEach(
            (each, target) -> {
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

  /** Returns the directories of the user's uploads, each with the path of its object. */
  private Map<FileInfo, String> targets() throws OnceFsException {
    List<FileInfo> all = fs.exists(staging.directory()) ? fs.list(staging.directory()) : List.of();
    Map<String, byte[]> stored =
        fs.attributeOfEach(all.stream().map(each -> each.path() + DESCRIPTION).toList(), TARGET);
    Map<FileInfo, String> targets = new LinkedHashMap<>();
    for (FileInfo each : all) {
      byte[] target = stored.get(each.path() + DESCRIPTION);
      if (target != null) {
        targets.put(each, new String(target, UTF_8));
      }
    }
    return targets;
  }

  /** Stores a part, in place of an earlier one with its number. */
  public Digests putPart(Upload upload, int number, Content content) throws IOException {
    String part = directory(upload.id()) + "/" + number;
    PartQuotas quotas = new PartQuotas(fs, upload.object());
    quotas.require(this::bytesByTarget, part, content.length());
    try (FileUpload file = staging.upload(part, content, Map.of(), true)) {
      file.write(content);
      file.publish();
    } catch (Trimmed byRetention) {
      throw Staging.trimmed();
    } catch (NotFound ended) {
      throw missing();
    }
    try {
      // Parts that arrive together have each passed the first check without the others.
      quotas.require(this::bytesByTarget, part, content.length());
    } catch (S3Error overQuota) {
      staging.discard(part);
      throw overQuota;
    }
    return content.digests();
  }

  /** Returns the bytes that the user's unfinished uploads hold, by the path of their object. */
  private Map<String, Long> bytesByTarget() throws OnceFsException {
    Map<String, Long> bytes = new HashMap<>();
    for (Map.Entry<FileInfo, String> each : targets().entrySet()) {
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
  public void addSource(Upload upload, ObjectPath source) throws IOException {
    if (!caller.secure()) {
      return;
    }
    FilePermissions permissions = fs.permissions(source.path());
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
   */
  public void complete(
      Upload upload, List<ObjectInfo> parts, Digests digests, Preconditions conditions)
      throws IOException {
    objects.checkWritable(upload.object(), conditions);
    String work = staging.newPath();
    try {
      String whole = work + "/object";
      ObjectInfo.withHeaders(fs.newFile(whole), upload.headers()).create();
      FileInfo file = fs.concat(whole, cloneAll(parts, work));
      Staging.requireWhole(file, parts.stream().mapToLong(each -> each.file().length()).sum());
      digests.store(fs, file);
      fs.setAttribute(
          whole, PartLayout.ATTRIBUTE, PartLayout.of(upload, parts).encode(digests.etag()));
      objects.publish(whole, upload.object(), conditions, sourcesOf(upload));
    } finally {
      staging.discard(work);
    }
    staging.discard(directory(upload.id()));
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
