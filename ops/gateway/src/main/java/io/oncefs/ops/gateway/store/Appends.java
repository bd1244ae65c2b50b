package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Counter;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendCondition;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.AppenderStopped;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.Resolution;
import io.oncefs.client.SequenceReused;
import io.oncefs.client.WriterFenced;
import io.oncefs.client.WriterInfo;
import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.real.DaemonPool;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.gaul.s3proxy.blobstore.MD5;
import org.jspecify.annotations.Nullable;

/**
 * Appends to objects exactly once, whichever gateway a retry reaches.
 *
 * <p>All gateways append to a file as the same named writer. The sequence number is the offset,
 * followed by 30 bits of a hash of the request's id. So the file itself records which request wrote
 * at an offset, in the same write as the bytes, and the gateways need no state. A request that
 * finds its offset taken succeeds if that record has its sequence number and its bytes.
 *
 * <p>An earlier attempt may still be in flight on another gateway. Opening the writer fences it,
 * and both attempts are conditional on the length, so only one can be written.
 *
 * <p>A file has a new writer name for every 4 GiB, which leaves the bits for the hash. After a
 * truncate, a writer is past the end of the file. Then the next generation of its name is used.
 */
public final class Appends {
  /** The largest append, which is one record. */
  public static final int BYTES_MAX = Limits.RECORD_BYTES_MAX;

  private static final int OFFSET_BITS = 32;
  private static final int HASH_BITS = 30;
  private static final int OPEN_FILES_MAX = 10_000;
  private static final Duration IDLE = Duration.ofMinutes(1);

  private record Key(Caller caller, ObjectPath object) {}

  private final Entropy entropy;
  private final Counter duplicates;

  /** Open appenders save a round trip. They may have been fenced since their last use. */
  private final Cache<Key, Writers> open;

  public Appends(Entropy entropy, Counter duplicates) {
    this.entropy = entropy;
    this.duplicates = duplicates;
    this.open =
        Caffeine.newBuilder()
            .maximumSize(OPEN_FILES_MAX)
            .expireAfterAccess(IDLE)
            .executor(DaemonPool.of("gateway-appenders", 1))
            .removalListener((@Nullable Key key, @Nullable Writers writers, RemovalCause cause) ->
                Objects.requireNonNull(writers).close())
            .build();
  }

  /** Closes the appenders that have been idle. */
  public void closeIdle() {
    open.cleanUp();
  }

  /**
   * Appends at an offset. At offset 0 it creates the object if that is missing.
   *
   * @param requestId an id that is the same for all attempts of a request; null if the client sends
   *     none
   * @param headers the headers of an object that is created
   * @param conditions only {@code If-Match} applies, and not to a retry of a stored append
   * @return the digests of the object as of this append
   */
  public Digests append(
      Caller caller,
      ObjectPath object,
      long offset,
      byte[] bytes,
      @Nullable String requestId,
      Map<String, String> headers,
      Preconditions conditions)
      throws IOException {
    Segments.refuseChange(caller.fs(), object);
    if (object.isDirectory()) {
      throw ObjectStore.directoryWithContent();
    } else if (bytes.length == 0 && offset > 0) {
      throw new S3Error(Code.EntityTooSmall, "An append needs at least one byte.");
    }
    long hash =
        requestId == null
            ? entropy.nextLong()
            : ByteBuffer.wrap(MD5.hash(requestId.getBytes(UTF_8))).getLong();
    long sequence = firstSequence(offset) + (hash >>> (Long.SIZE - HASH_BITS));
    Request request =
        new Request(caller, object, offset, bytes, sequence, headers, conditions, new AtomicLong());
    for (int attempt = 0; attempt < ObjectStore.ATTEMPTS; attempt++) {
      Writers writers = open.get(new Key(caller, object), key -> new Writers());
      synchronized (writers) {
        try {
          FileInfo file = attempt(request, writers);
          return Digests.lookUp(
              caller.fs(),
              file.revisions().pending() ? caller.fs().stat(file.id()) : file,
              offset + bytes.length);
        } catch (WriterFenced | PreconditionFailed | AppenderStopped | NotFound | Moved raced) {
          writers.close();
        } catch (OnceFsException failed) {
          writers.close();
          removeIfCreated(request, failed);
          throw failed;
        }
      }
      backOff(attempt);
    }
    throw S3Error.contended(object.key());
  }

  /** Deletes the file that a failed request has created, unless it has content. */
  private static void removeIfCreated(Request request, OnceFsException failed) {
    long id = request.createdId().get();
    if (id == 0 || failed instanceof OutcomeUnknown) {
      return;
    }
    try {
      request
          .caller()
          .fs()
          .delete(request.object().path(), false, FileCondition.ifIdAndLength(id, 0));
      new Directories(request.caller()).prune(request.object().parent());
    } catch (OnceFsException stays) {
      failed.addSuppressed(stays);
    }
  }

  /** Two gateways that retry in step would keep fencing each other. */
  private void backOff(int attempt) throws S3Error {
    try {
      Threads.pause(Duration.ofMillis(Math.floorMod(entropy.nextLong(), 1 + 5L * attempt)));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new S3Error(Code.ServiceUnavailable, "The gateway is stopping.");
    }
  }

  private static long firstSequence(long offset) {
    return 1 + ((offset & ((1L << OFFSET_BITS) - 1)) << HASH_BITS);
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Request(
      Caller caller,
      ObjectPath object,
      long offset,
      byte[] bytes,
      long sequence,
      Map<String, String> headers,
      Preconditions conditions,
      AtomicLong createdId) {
    Appender writer(Writers writers, FileInfo file, int generation) throws IOException {
      // On a secure cluster, only this prefix lets a user have a writer in another user's file.
      String owner = caller.secure() ? "@" + caller.user() + "/" : "";
      return writers.get(caller.fs(), file, owner + plainName(generation));
    }

    String plainName(int generation) {
      return "s3-" + (offset >>> OFFSET_BITS) + "-" + generation;
    }

    AppendResult appendWith(Appender writer) throws OnceFsException {
      return writer.append(sequence, bytes, AppendCondition.ifLength(offset));
    }
  }

  /** Returns the file that has the record, with its status before this attempt. */
  private FileInfo attempt(Request request, Writers writers) throws IOException {
    FileInfo file = existingOrNew(request);
    if (request.offset() == file.length()) {
      requireMatch(request, file);
      if (request.offset() == 0 && file.id() != request.createdId().get()) {
        requireSameHeaders(request);
      }
      if (request.bytes().length > 0) {
        // An open appender keeps its access for a while after it is withdrawn.
        if (request.caller().secure()
            && request.caller().fs().statForAppend(file.path()).id() != file.id()) {
          throw new Moved();
        }
        appendAtEnd(request, writers, file);
      }
    } else if (request.offset() < file.length() && isRecorded(request, writers, file)) {
      duplicates.inc();
    } else {
      requireMatch(request, file);
      throw new S3Error(
          Code.InvalidWriteOffset,
          "The offset must be the size of the object, which is " + file.length() + ".");
    }
    return file;
  }

  /**
   * Checks {@code If-Match}. An earlier ETag of the same bytes matches too, because a failed
   * attempt can change the ETag of an upload without appending.
   */
  private static void requireMatch(Request request, FileInfo file) throws IOException {
    if (request.conditions().ifMatch() == null) {
      return;
    }
    ObjectStore.Opened current = new ObjectStore(request.caller()).open(request.object());
    if (current.info().file().id() != file.id() || current.info().size() != file.length()) {
      throw new Moved();
    }
    ObjectInfo named = current.versionMatching(request.conditions());
    request.conditions().requireMatch(named.size() == file.length() ? named : current.info());
  }

  /** Refuses headers that an existing empty object lacks, because they would not be stored. */
  private static void requireSameHeaders(Request request) throws IOException {
    Map<String, String> sent = new HashMap<>(request.headers());
    // SDKs send this type when the application names none.
    sent.remove("content-type", "application/octet-stream");
    Map<String, String> stored =
        ObjectInfo.headersIn(request.caller().fs().attributes(request.object().path()));
    if (!stored.entrySet().containsAll(sent.entrySet())) {
      throw new S3Error(Code.InvalidRequest, "An append cannot change the metadata of an object.");
    }
  }

  private static FileInfo existingOrNew(Request request) throws IOException {
    ObjectStore objects = new ObjectStore(request.caller());
    ObjectPath object = request.object();
    FileInfo file = objects.stat(object);
    if (file != null) {
      return file;
    } else if (request.offset() > 0 || request.conditions().ifMatch() != null) {
      throw objects.missing(object);
    }
    OnceFs fs = request.caller().fs();
    try {
      objects.withParent(
          object,
          () ->
              request
                  .createdId()
                  .set(
                      ObjectInfo.withHeaders(fs.newFile(object.path()), request.headers())
                          .parents(false)
                          .create()
                          .id()));
    } catch (AlreadyExists created) {
      // By another request, or as a directory.
    }
    file = fs.stat(object.path());
    if (file.directory()) {
      throw new IsADirectory(object.path() + " is a directory");
    }
    return file;
  }

  private static void appendAtEnd(Request request, Writers writers, FileInfo file)
      throws IOException {
    for (int generation = 0; ; generation++) {
      Appender writer = request.writer(writers, file, generation);
      if (writer.lastSequence() < firstSequence(request.offset())) {
        request.appendWith(writer);
        return;
      }
      // The writer has already appended at this offset, either just now or before a truncation.
      if (request.caller().fs().stat(file.id()).length() != request.offset()) {
        throw new Moved();
      }
    }
  }

  private static boolean isRecorded(Request request, Writers writers, FileInfo file)
      throws IOException {
    if (request.bytes().length == 0
        || new ObjectStore(request.caller()).head(request.object()).digests().areOfContent(file)) {
      // Nothing was appended since the upload, and opening a writer would change the ETag.
      return false;
    }
    try {
      return isRecordedByWriter(request, writers, file);
    } catch (OnceFsException failed) {
      // A mirror opens no writers, so it cannot say whether an earlier attempt has stored these
      // bytes.
      if (failed.isRefusedByMirror() && hasSameBytes(request, file)) {
        throw new S3Error(
            Code.ServiceUnavailable,
            "An earlier attempt may have stored this append, and the object is now in a mirror."
                + " Repeat the request at the other site.");
      }
      throw failed;
    }
  }

  private static boolean isRecordedByWriter(Request request, Writers writers, FileInfo file)
      throws IOException {
    for (int generation = 0; ; generation++) {
      Appender writer = request.writer(writers, file, generation);
      // This also fails if the appender is stale, so its last sequence is current afterwards.
      if (writer.resolve(request.sequence()) instanceof Resolution.Committed found
          && !found.truncated()) {
        try {
          return request.appendWith(writer).offset() == request.offset();
        } catch (SequenceReused otherBytes) {
          return false;
        }
      }
      if (writer.lastSequence() < firstSequence(request.offset())) {
        return request.caller().secure() && isLastInPlaintext(request, file);
      }
    }
  }

  /**
   * Whether the request is the last one that was stored before the cluster moved to TLS. A user may
   * list the writers of that time but not open them, so their earlier records cannot be found.
   */
  private static boolean isLastInPlaintext(Request request, FileInfo file) throws IOException {
    OnceFs fs = request.caller().fs();
    for (int generation = 0; ; generation++) {
      Optional<WriterInfo> writer = fs.writers(file.id()).find(request.plainName(generation));
      if (writer.isEmpty()) {
        return false;
      } else if (writer.get().lastSequence() == request.sequence()) {
        // The sequence is also used up by an append whose condition has failed.
        return hasSameBytes(request, file);
      }
    }
  }

  private static boolean hasSameBytes(Request request, FileInfo file) throws IOException {
    try (InputStream stored =
        request.caller().fs().channel(file).stream(
            request.offset(), request.offset() + request.bytes().length, 0)) {
      return Arrays.equals(request.bytes(), stored.readAllBytes());
    }
  }

  /** The file has changed under an attempt, which has written nothing. */
  private static final class Moved extends IOException {}

  /** The open appenders of one path. */
  private static final class Writers {
    private final Map<String, Appender> byName = new HashMap<>();
    private long fileId;

    synchronized Appender get(OnceFs fs, FileInfo file, String name) throws IOException {
      if (file.id() != fileId) {
        close();
        fileId = file.id();
      }
      Appender appender = byName.get(name);
      if (appender == null) {
        appender = fs.appender(file.id()).writer(name).marksInUse(false).open();
        byName.put(name, appender);
      }
      return appender;
    }

    synchronized void close() {
      for (Appender each : byName.values()) {
        try {
          each.close();
        } catch (OnceFsException stopped) {
          // Every append was waited for, so its request has seen the failure.
        }
      }
      byName.clear();
    }
  }
}
