package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AttributeUpdate;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileUpload;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OpenedFile;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Trimmed;
import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, replaces, copies and deletes whole objects. */
public final class ObjectStore {
  /** How often an operation starts again because another request changed the same path. */
  static final int ATTEMPTS = 50;

  private static final int PRIVATE_MODE = Integer.parseInt("600", 8);

  private final Caller caller;
  private final OnceFs fs;
  private final Staging staging;
  private final Directories directories;

  public ObjectStore(Caller caller) {
    this.caller = caller;
    this.fs = caller.fs();
    this.staging = new Staging(caller);
    this.directories = new Directories(caller);
  }

  /** Returns the file or directory that a key names; null if there is none of that kind. */
  @Nullable FileInfo stat(ObjectPath object) throws OnceFsException {
    try {
      FileInfo file = fs.stat(object.path());
      return file.directory() == object.isDirectory() ? file : null;
    } catch (NotFound | NotADirectory none) {
      return null;
    }
  }

  /** Returns the segment that a key names; null if it names none. */
  public @Nullable ObjectInfo findSegment(ObjectPath object) throws IOException {
    Segments view = Segments.ofKey(fs, object);
    return view == null ? null : view.find();
  }

  @Nullable ObjectInfo find(ObjectPath object) throws IOException {
    Opened opened = lookUp(object);
    return opened == null ? null : opened.info();
  }

  /** Opens the file or directory that a key names; null if it is no object. */
  private @Nullable Opened lookUp(ObjectPath object) throws IOException {
    try {
      if (object.isDirectory()) {
        FileInfo directory = stat(object);
        ObjectInfo info =
            directory == null ? null : ObjectInfo.of(directory, fs.attributes(object.path()));
        return info != null && directories.isKey(object, directories.isEmpty(object.path()))
            ? new Opened(object, info, null)
            : null;
      }
      OpenedFile opened = fs.openWithAttributes(object.path());
      FileInfo file = opened.channel().info();
      ObjectInfo info = ObjectInfo.of(file, opened.attributes());
      Digests digests = info.digests().withTruncations(fs, file);
      return new Opened(
          object, new ObjectInfo(file, info.size(), digests, info.attributes()), opened.channel());
    } catch (NotFound | NotADirectory | IsADirectory none) {
      return null;
    }
  }

  /**
   * Returns an object, or fails with {@code NoSuchKey}, {@code SegmentGone} or {@code
   * NoSuchBucket}.
   */
  public ObjectInfo head(ObjectPath object) throws IOException {
    ObjectInfo segment = findSegment(object);
    ObjectInfo info = segment != null ? segment : find(object);
    if (info == null) {
      throw missing(object);
    }
    return info;
  }

  S3Error missing(ObjectPath object) throws IOException {
    new Buckets(caller).require(object);
    return new S3Error(Code.NoSuchKey, "The key does not exist.");
  }

  /** An object, and its file, which stays readable if the object is replaced. */
  public record Opened(ObjectPath path, ObjectInfo info, @Nullable ReadChannel channel) {
    /**
     * Returns the earlier version that {@code If-Match} names, if the file has only grown since.
     * Otherwise returns the current version.
     */
    public ObjectInfo versionMatching(Preconditions conditions) throws IOException {
      String etags = conditions.ifMatch();
      if (etags == null
          || channel == null
          || info.isSegment()
          || Preconditions.matches(etags, info)) {
        return info;
      }
      long unchanged = Math.min(info.size(), channel.untruncatedSize());
      return Preconditions.etagsIn(etags).stream()
          .flatMap(etag -> Stream.ofNullable(info.versionWith(etag)))
          .filter(earlier -> earlier.size() <= unchanged)
          .findFirst()
          .orElse(info);
    }
  }

  /**
   * Whether a conditional header names an ETag that this object may have had with other content.
   */
  public boolean isAmbiguous(@Nullable String etags, ObjectInfo info) throws IOException {
    return etags != null
        && !Preconditions.etagsIn(etags).contains("*")
        && !info.isSegment()
        && info.size() == info.file().length()
        && info.digests().mayBeReused(fs, info.file());
  }

  /** Opens an object for reading. A directory has no channel. */
  public Opened open(ObjectPath object) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ObjectInfo info = findSegment(object);
      if (info == null) {
        Opened opened = lookUp(object);
        if (opened == null) {
          throw missing(object);
        }
        return opened;
      }
      try {
        ReadChannel channel = fs.channel(info.file());
        long end = info.start() + info.size();
        // The file may have been truncated meanwhile, and may have grown again.
        long length = channel.size();
        if (channel.revisions().proves(end, info.file().revisions().at(end), length)) {
          return new Opened(object, info, channel);
        }
      } catch (NotFound replaced) {
        // The file was replaced, so retry with the new one.
      }
    }
    throw S3Error.contended(object.key());
  }

  /** Fails before an upload if it is clear that it could not be published. */
  void checkWritable(ObjectPath object, Preconditions conditions) throws IOException {
    new Buckets(caller).require(object);
    Segments.refuseChange(fs, object);
    // This also fails if the caller cannot reach the path, or a file is in the way.
    boolean exists = fs.exists(object.path());
    if (!object.isDirectory()) {
      directories.requireWritableParent(object);
    }
    if (conditions.ifMatch() != null) {
      conditions.require(head(object));
    } else if (exists && conditions.ifNoneMatch() != null && find(object) != null) {
      throw Preconditions.failed();
    }
  }

  /** Creates or replaces an object atomically. */
  public Digests put(
      ObjectPath object, Content content, Map<String, String> headers, Preconditions conditions)
      throws IOException {
    Segments.refuseChange(fs, object);
    // Small content is published by one request, which the masters check anyway.
    if (object.isDirectory()
        || content.length() > Limits.SMALL_FILE_BYTES_MAX
        || !conditions.equals(Preconditions.NONE)) {
      checkWritable(object, conditions);
    }
    if (object.isDirectory()) {
      if (content.length() > 0 || content.read() != -1) {
        throw directoryWithContent();
      }
      withParent(object, () -> directories.mark(object, headers));
    } else {
      try {
        putFile(object, content, headers, conditions);
      } catch (ReadOnly refused) {
        if (!refused.isRefusedByLock()) {
          throw refused;
        }
        requireRepetition(object, content.digests(), headers, refused);
      }
    }
    return content.digests();
  }

  private void putFile(
      ObjectPath object, Content content, Map<String, String> headers, Preconditions conditions)
      throws IOException {
    boolean overwrite = conditions.ifMatch() != null || conditions.ifNoneMatch() == null;
    try (FileUpload upload = staging.newFile(object.path(), content, headers, overwrite).upload()) {
      upload.write(content);
      withParent(
          object,
          () -> {
            if (conditions.ifMatch() != null) {
              upload.publish(matching(object, conditions));
            } else if (overwrite) {
              createOrReplace(object, upload::publishIfAbsent, upload::publish);
            } else {
              upload.publish();
            }
          });
    } catch (AlreadyExists exists) {
      throw taken(object);
    } catch (Trimmed byRetention) {
      throw Staging.trimmed();
    } catch (NotADirectory | PermissionDenied refused) {
      // The masters also give these answers for a bucket that does not exist.
      new Buckets(caller).require(object);
      throw refused;
    }
  }

  /**
   * Returns a locked object if it already has this content and these headers, and otherwise throws
   * the lock's refusal. SDKs repeat a request whose reply was lost.
   */
  ObjectInfo requireRepetition(
      ObjectPath object, Digests digests, Map<String, String> headers, ReadOnly refusal)
      throws IOException {
    ObjectInfo stored;
    try {
      stored = find(object);
    } catch (PermissionDenied unreadable) {
      throw refusal;
    }
    if (stored == null
        || stored.file().firstOffset() > 0
        || !stored.digests().areOfContent(stored.file())
        || !stored.digests().text().equals(digests.text())
        || !stored.headers().equals(headers)) {
      throw refusal;
    }
    return stored;
  }

  static S3Error directoryWithContent() {
    return new S3Error(
        Code.InvalidArgument, "A key that ends with a slash is a directory, and has no content.");
  }

  /**
   * Moves a staged copy to its key if the conditions hold, and otherwise discards it. It gives no
   * other user more than any of its sources does.
   */
  void publish(
      String staged, ObjectPath object, Preconditions conditions, List<FilePermissions> sources)
      throws IOException {
    try {
      directories.setAccess(staged, object, sources);
      withParent(object, () -> move(staged, object, conditions));
    } catch (IOException failed) {
      staging.discard(staged);
      throw failed;
    }
  }

  private void move(String staged, ObjectPath object, Preconditions conditions) throws IOException {
    if (conditions.ifMatch() != null) {
      fs.replace(staged, object.path(), matching(object, conditions));
    } else if (conditions.ifNoneMatch() == null) {
      createOrReplace(
          object,
          () -> fs.rename(staged, object.path()),
          condition -> fs.replace(staged, object.path(), condition));
    } else {
      try {
        fs.rename(staged, object.path());
      } catch (AlreadyExists exists) {
        throw taken(object);
      }
    }
  }

  /** Replaces a file if it meets a condition. */
  private interface Replacement {
    void run(FileCondition condition) throws IOException;
  }

  /** Publishes an upload without conditions, unless that would replace an active log. */
  private void createOrReplace(ObjectPath object, Change create, Replacement replace)
      throws IOException {
    try {
      create.run();
    } catch (AlreadyExists exists) {
      FileInfo current = fs.stat(object.path());
      if (current.directory()) {
        throw taken(object);
      }
      ActiveLogs.refuseToReplace(fs, current);
      replace.run(unchanged(current));
    }
  }

  /** Checks the conditions against the current object, and returns the condition that it stays. */
  private FileCondition matching(ObjectPath object, Preconditions conditions) throws IOException {
    ObjectInfo current = head(object);
    conditions.require(current);
    return unchanged(current.file());
  }

  /** Returns the failure of a request that found its key's path in use. */
  private IOException taken(ObjectPath object) throws OnceFsException {
    return fs.stat(object.path()).directory()
        ? new IsADirectory(object.path() + " is a directory")
        : Preconditions.failed();
  }

  private static FileCondition unchanged(FileInfo file) {
    return FileCondition.ifIdAndLength(file.id(), file.length());
  }

  /** A change that throws {@link NotFound} if the parent directory is missing. */
  interface Change {
    void run() throws IOException;
  }

  /** Makes a change, and creates the object's directory if needed. Deletes may prune that again. */
  void withParent(ObjectPath object, Change change) throws IOException {
    boolean creating = false;
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        try {
          if (creating) {
            directories.create(object.parent());
          }
          change.run();
          return;
        } catch (NotFound noParent) {
          creating = true;
        } catch (PreconditionFailed changed) {
          // The next attempt checks the conditions against what is there now.
        }
      }
      throw S3Error.contended(object.key());
    } catch (IOException failed) {
      if (creating) {
        directories.prune(object.parent());
      }
      throw failed;
    }
  }

  /**
   * Copies an object by cloning its file. A copy onto itself keeps the file, and changes only its
   * headers and its modification time.
   *
   * @param headers gives the headers of the copy for those of the source
   */
  public ObjectInfo copy(
      ObjectPath from,
      Preconditions ofSource,
      ObjectPath to,
      UnaryOperator<Map<String, String>> headers,
      Preconditions conditions)
      throws IOException {
    checkWritable(to, conditions);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      // A segment cannot be cloned, so its key counts as missing here.
      ObjectInfo source = find(from);
      if (source == null) {
        throw missing(from);
      }
      ofSource.require(source);
      Map<String, String> wanted = headers.apply(source.headers());
      if (from.isDirectory() != to.isDirectory()) {
        throw directoryWithContent();
      } else if (to.isDirectory()) {
        withParent(to, () -> directories.mark(to, wanted));
        return head(to);
      } else if (from.equals(to)) {
        conditions.require(source);
        ObjectInfo updated = update(source, wanted, source.digests(), null);
        if (updated != null) {
          return updated;
        }
        continue;
      }
      String staged = staging.newPath();
      try {
        // Read before the clone, which checks that the path still leads to the same file.
        FilePermissions limit = caller.secure() ? limitOfCopy(from, to) : null;
        FileInfo copy = caller.secure() && limit == null ? null : cloneOf(source.file(), staged);
        if (copy != null) {
          boolean known = source.digests().areOfContent(source.file());
          if (known) {
            source.digests().store(fs, copy);
          }
          if (!wanted.equals(source.headers())) {
            ObjectInfo.replacingHeaders(fs, staged, wanted).apply();
          }
          publish(staged, to, conditions, limit == null ? List.of() : List.of(limit));
          return new ObjectInfo(
              copy, known ? source.digests() : Digests.of(copy, null).withTruncations(fs, copy));
        }
      } catch (ReadOnly refused) {
        staging.discard(staged);
        if (!refused.isRefusedByLock()) {
          throw refused;
        }
        return requireRepetition(to, source.digests(), wanted, refused);
      } catch (IOException failed) {
        staging.discard(staged);
        throw failed;
      }
      staging.discard(staged);
    }
    throw S3Error.contended(from.key());
  }

  /**
   * Gives a file other headers and a new modification time. Its bytes and its writers stay, and
   * appends go on meanwhile.
   *
   * @param digests those of its bytes. They are stored only if it has stored digests, because an
   *     append relies on a log having none.
   * @param parts the layout that belongs to the digests; null to keep the stored one
   * @return null if the object has changed in a way that matters, so that nothing was done
   */
  @Nullable ObjectInfo update(
      ObjectInfo object, Map<String, String> headers, Digests digests, @Nullable PartLayout parts)
      throws OnceFsException {
    FileInfo file = object.file();
    AttributeUpdate update = ObjectInfo.replacingHeaders(fs, file.path(), headers).touch();
    try {
      if (!object.digests().areOfContent(file)) {
        return new ObjectInfo(update.apply(FileCondition.ifId(file.id())), object.digests());
      } else if (parts != null) {
        update.set(PartLayout.ATTRIBUTE, parts.encode(digests.etag()));
      }
      update.contentAttribute(Digests.ATTRIBUTE, digests.text().getBytes(UTF_8));
      return new ObjectInfo(update.apply(unchanged(file)), digests);
    } catch (NotFound | PreconditionFailed changed) {
      return null;
    }
  }

  /** Returns the most that a copy may grant; null if the source is gone. */
  private @Nullable FilePermissions limitOfCopy(ObjectPath from, ObjectPath to)
      throws OnceFsException {
    try {
      return fs.permissionsForCopy(from.path(), to.path());
    } catch (NotFound | NotADirectory gone) {
      return null;
    }
  }

  /** Clones this version of a file; null if it was replaced or cut meanwhile. */
  private @Nullable FileInfo cloneOf(FileInfo source, String staged) throws IOException {
    try {
      FileInfo copy = fs.clone(source.path(), staged);
      if (caller.secure()) {
        // The source may be read-only, and the copy still needs its attributes.
        fs.chmod(staged, PRIVATE_MODE);
      }
      if (!hasOnlyGrown(source, fs.stat(source.path())) || copy.length() < source.length()) {
        return null;
      }
      return copy.length() > source.length() ? fs.truncate(staged, source.length()) : copy;
    } catch (NotFound sourceOrStaging) {
      fs.mkdirs(staging.directory());
      return null;
    }
  }

  private static boolean hasOnlyGrown(FileInfo before, FileInfo now) {
    long end = before.length();
    return now.id() == before.id()
        && now.revisions().proves(end, before.revisions().at(end), now.length());
  }

  /** Moves an object to the trash. A key that does not exist is no error, unless it must match. */
  public void delete(ObjectPath object, Preconditions conditions) throws IOException {
    Segments.refuseChange(fs, object);
    boolean conditional = !conditions.equals(Preconditions.NONE);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      FileInfo file;
      if (conditional) {
        ObjectInfo current = head(object);
        conditions.require(current);
        file = current.file();
      } else {
        file = stat(object);
      }
      if (file == null) {
        new Buckets(caller).require(object);
        return;
      }
      try {
        directories.markImplicit(object.parent());
        if (!file.directory()) {
          fs.delete(
              file.path(), false, conditional ? unchanged(file) : FileCondition.ifId(file.id()));
        } else if (directories.isMarked(file.path()) || directories.isEmpty(file.path())) {
          directories.unmark(object, file);
        }
        directories.prune(object.parent());
        return;
      } catch (NotFound | PreconditionFailed changed) {
        // The object has changed meanwhile, so retry.
      }
    }
    throw S3Error.contended(object.key());
  }

  /**
   * Moves a file to the trash unless it was replaced or its length has changed. Returns whether it
   * did.
   */
  boolean deleteIfUnchanged(ObjectPath object, FileInfo file) throws OnceFsException {
    directories.markImplicit(object.parent());
    try {
      fs.delete(object.path(), false, unchanged(file));
    } catch (NotFound | NotADirectory | PreconditionFailed changed) {
      return false;
    }
    directories.prune(object.parent());
    return true;
  }

  /** Replaces the tags of an object. Its ETag and modification time stay. */
  public void setTags(ObjectPath object, Tags tags) throws IOException {
    Segments.refuseChange(fs, object);
    // Unlike head, stat needs no permission to read the file.
    if (object.isDirectory() ? find(object) == null : stat(object) == null) {
      throw missing(object);
    }
    String attribute = ObjectInfo.PREFIX + Tags.HEADER;
    try {
      if (tags.byKey().isEmpty()) {
        fs.removeAttribute(object.path(), attribute);
      } else {
        fs.setAttribute(object.path(), attribute, tags.query().getBytes(UTF_8));
      }
    } catch (NotFound | NotADirectory deleted) {
      throw missing(object);
    }
  }
}
