package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.FileProperties;
import io.oncefs.protocol.FileProperties.Attribute;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.FileStatus.Access;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.RequestId;
import io.oncefs.runtime.Entropy;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the changes that edit, share or atomically create the content of files. */
final class FileEditor {
  private static final Logger LOG = LoggerFactory.getLogger(FileEditor.class);

  private static final FileProperties.Retention KEEP_ALL = new FileProperties.Retention(0, 0);
  private static final long CLOSE_PAUSE_MILLIS_MAX = 512;
  private static final int PRIVATE_FILE = 0b110_000_000;
  private static final int PRIVATE_DIRECTORY = 0b111_000_000;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final SecurityClient security;
  private final AppenderFactory appenders;
  private final SharedAppenderCache shared;
  private final Entropy entropy;

  FileEditor(
      ClusterSession session,
      NamespaceClient namespace,
      SecurityClient security,
      AppenderFactory appenders,
      SharedAppenderCache shared,
      Entropy entropy) {
    this.session = session;
    this.namespace = namespace;
    this.security = security;
    this.appenders = appenders;
    this.shared = shared;
    this.entropy = entropy;
  }

  /** Makes a change after which the paths may lead to other files. */
  private FileInfo change(Function<RequestId, MasterRequest.Change> change, String... paths)
      throws OnceFsException {
    for (String each : paths) {
      TextChecks.path(each);
    }
    return DirectoryLister.info(shared.forgetAfter(() -> namespace.change(change), paths));
  }

  FileInfo truncate(String path, long length) throws OnceFsException {
    return tellReaders(change(request -> new Truncate(request, path, length), path));
  }

  FileInfo trim(String path, long offset) throws OnceFsException {
    String checked = TextChecks.path(path);
    return tellReaders(
        DirectoryLister.info(namespace.change(request -> new Trim(request, checked, offset))));
  }

  /**
   * This client's open readers learn of the change at once. If the lookup fails, they learn of it
   * like all others.
   */
  private FileInfo tellReaders(FileInfo changed) throws OnceFsException {
    ExceptionMapper.await(
        session
            .measure(new FileId(changed.id()), TimeUnit.SECONDS.toNanos(1))
            .handle((measured, failed) -> true));
    return changed;
  }

  FileInfo concat(String target, List<String> sources, boolean finish) throws OnceFsException {
    if (sources.size() > Limits.CONCAT_SOURCES_MAX) {
      throw new LimitExceeded(
          "concat takes at most " + Limits.CONCAT_SOURCES_MAX + " sources; got " + sources.size(),
          Limits.CONCAT_SOURCES_MAX);
    }
    return change(
        request -> new Concat(request, target, sources, finish),
        Stream.concat(Stream.of(target), sources.stream()).toArray(String[]::new));
  }

  /**
   * The masters give a clone the mode of its source and the group of its directory. If that would
   * grant too much, the clone is made in a private directory and corrected there.
   */
  FileInfo cloneFile(String from, String to, int modeMask) throws OnceFsException {
    SecurityClient.requireMode(modeMask);
    String directory = TextChecks.path(to).substring(0, Math.max(1, to.lastIndexOf('/')));
    FilePermissions source = security.find(from);
    FilePermissions parent = source == null ? null : security.find(directory);
    if (source == null || parent == null) {
      return cloneAsIs(from, to);
    }
    FilePermissions wanted = new FilePermissions("", source.group(), source.mode() & modeMask);
    if (parent.withMode(source.mode()).limitedBy(wanted).mode() == source.mode()
        && wanted.mode() == source.mode()) {
      return cloneAsIs(from, to);
    }
    refuseEarly(to, false);
    String staging = temporaryBeside(to);
    String staged = staging + "/clone";
    namespace.makeDirectory(staging, false);
    try {
      security.setMode(staging, PRIVATE_DIRECTORY);
      cloneAsIs(from, staged);
      security.approximate(staged, wanted);
      return change(request -> new MasterRequest.Rename(request, staged, to, false), to);
    } finally {
      try {
        remove(staging);
      } catch (OnceFsException leftBehind) {
        LOG.warn("cannot remove {}: {}", staging, leftBehind.getMessage());
      }
    }
  }

  private FileInfo cloneAsIs(String from, String to) throws OnceFsException {
    String source = TextChecks.path(from);
    return change(request -> new Clone(request, to, source), to);
  }

  /** Replaces a file with another, which first loses the permissions that the old one withheld. */
  void replace(String from, String to, @Nullable FileCondition condition) throws OnceFsException {
    FilePermissions before = restrict(from, security.find(to));
    try {
      change(
          request ->
              condition == null
                  ? new MasterRequest.Rename(request, from, to, true)
                  : new ReplaceIf(request, to, from, condition.condition()),
          from,
          to);
    } catch (OnceFsException failed) {
      // After a timeout, the replacement may still take effect.
      if (before != null
          && !(failed instanceof DeadlineExceeded || failed instanceof Interrupted)) {
        try {
          security.setMode(from, before.mode());
        } catch (OnceFsException stillRestricted) {
          failed.addSuppressed(stillRestricted);
        }
      }
      throw failed;
    }
  }

  /** Returns the earlier permissions if they were changed. */
  private @Nullable FilePermissions restrict(String path, @Nullable FilePermissions limit)
      throws OnceFsException {
    FilePermissions current = limit == null ? null : security.find(path);
    if (limit == null || current == null || current.limitedBy(limit).equals(current)) {
      return null;
    }
    try {
      security.setMode(path, current.limitedBy(limit).mode());
      return current;
    } catch (PermissionDenied anotherUsers) {
      // Its owner has chosen who may use it, and the caller only moves it.
      return null;
    }
  }

  /** Closes a new, empty file to other users, unless a file with the limit would be as open. */
  private void protect(String temporary, @Nullable FilePermissions limit) throws OnceFsException {
    FilePermissions fresh = limit == null ? null : security.find(temporary);
    if (limit != null && fresh != null && !fresh.limitedBy(limit).equals(fresh)) {
      security.setMode(temporary, PRIVATE_FILE);
    }
  }

  void deleteIf(String path, boolean recursive, FileCondition condition) throws OnceFsException {
    String checked = TextChecks.path(path);
    shared.forgetAfter(
        () ->
            ExceptionMapper.await(
                session.change(
                    request -> new DeleteIf(request, checked, recursive, condition.condition()),
                    MasterReply.Deleted.class)),
        path);
  }

  FileInfo create(
      String path, FileSettings settings, boolean parents, Map<String, byte[]> attributes)
      throws OnceFsException {
    FileOptions options =
        new FileOptions(settings.replication(), settings.minimumReplicas(), settings.chunkBytes());
    List<Attribute> checked = PropertyClient.checked(attributes);
    // Masters of every release understand the plain request.
    return change(
        request ->
            checked.isEmpty()
                ? new MasterRequest.CreateFile(request, path, options, parents, true)
                : new CreateWithAttributes(request, path, options, parents, checked),
        path);
  }

  FileInfo put(
      String path,
      FileSettings settings,
      boolean parents,
      Map<String, byte[]> attributes,
      InputStream content,
      boolean overwrite)
      throws IOException {
    refuseEarly(path, overwrite);
    String temporary = temporaryBeside(path);
    FilePermissions replaced = overwrite ? security.find(path) : null;
    FileInfo created =
        create(temporary, settings, parents, replaced == null ? attributes : Map.of());
    FileId file = new FileId(created.id());
    try {
      protect(temporary, replaced);
      if (replaced != null && !attributes.isEmpty()) {
        List<Attribute> checked = PropertyClient.checked(attributes);
        namespace.change(
            request -> new FileChange.SetAttributes(request, temporary, checked, List.of()));
      }
      long length = write(temporary, content);
      if (length > 0) {
        awaitWriterClose(file);
      }
      sealTail(file, length);
      if (length > created.chunkBytes()) {
        // If the last record filled its chunk, the primary may have just opened the next one.
        sealTail(file, length);
      }
      FilePermissions latest = overwrite ? security.find(path) : null;
      if (latest != null || replaced != null) {
        security.approximate(temporary, latest != null ? latest : Objects.requireNonNull(replaced));
      }
      FileStatus moved = shared.forgetAfter(() -> namespace.move(temporary, path, overwrite), path);
      return DirectoryLister.info(moved, length);
    } catch (IOException | RuntimeException failed) {
      discard(temporary, failed);
      throw failed;
    }
  }

  /** Saves the upload if its rename would fail. */
  private void refuseEarly(String path, boolean overwrite) throws OnceFsException {
    FileStatus existing;
    try {
      existing = namespace.status(path);
    } catch (NotFound free) {
      return;
    }
    refuseSnapshot(existing);
    if (!overwrite) {
      throw new AlreadyExists(path + " already exists");
    }
    if (existing.directory()) {
      throw new IsADirectory(path + " is a directory; a file can only replace a file");
    }
  }

  /**
   * The last bytes go to a temporary file, which one change then joins to the file and finishes it.
   */
  FileInfo finish(String path, byte[] last) throws OnceFsException {
    FileStatus file = namespace.file(path);
    refuseSnapshot(file);
    if (file.access() == Access.FINISHED) {
      throw new FileFinished(path + " is finished already, so nothing was appended");
    }
    if (last.length == 0) {
      return concat(path, List.of(), true);
    }
    String temporary = temporaryBeside(path);
    FileOptions options = file.options();
    create(
        temporary,
        new FileSettings(options.replication(), options.minimumReplicas(), options.chunkBytes()),
        false,
        Map.of());
    try {
      protect(temporary, security.find(path));
      // A retention that trimmed the temporary file would remove bytes from the middle of the file.
      namespace.change(request -> new SetRetention(request, temporary, KEEP_ALL));
      try (AppendStream out = appenders.at(temporary).create(false).open().outputStream()) {
        out.write(last, 0, last.length);
      }
      return concat(path, List.of(temporary), true);
    } catch (OnceFsException failed) {
      discard(temporary, failed);
      throw failed;
    }
  }

  private long write(String path, InputStream content) throws IOException {
    try (AppendStream out = appenders.at(path).create(false).open().outputStream()) {
      return content.transferTo(out);
    }
  }

  /**
   * Waits briefly until the file has recorded that its only writer was closed, which happens in the
   * background. A seal that interrupts that record makes the primary open another, empty chunk.
   */
  private void awaitWriterClose(FileId file) throws OnceFsException {
    for (long millis = 1; millis <= CLOSE_PAUSE_MILLIS_MAX; millis *= 2) {
      if (new FileWriters(session, file)
          .list().stream().noneMatch(each -> each.state() == WriterInfo.State.ACTIVE)) {
        return;
      }
      ExceptionMapper.await(session.pause(TimeUnit.MILLISECONDS.toNanos(millis)));
    }
  }

  void seal(long id) throws OnceFsException {
    FileStatus file = namespace.file(id);
    if (file.openTail()) {
      sealTail(file.file(), file.sealedLength());
    }
  }

  /** An open tail would count against quotas at its full size until it is sealed, a day later. */
  private void sealTail(FileId file, long length) throws OnceFsException {
    MasterRequest.ListChunks last = new MasterRequest.ListChunks(file, length, 1, true);
    ChunkInfo tail =
        ExceptionMapper.await(session.ask(last, MasterReply.Chunks.class))
            .layoutOrPlain()
            .openTail();
    if (tail != null) {
      MasterRequest.SealChunk seal =
          new MasterRequest.SealChunk(
              tail.description().chunk(), SealReason.REQUESTED, null, false);
      ExceptionMapper.await(session.ask(seal, MasterReply.SealDecided.class));
    }
  }

  private static void refuseSnapshot(FileStatus target) throws ReadOnly {
    if (target.access() == Access.SNAPSHOT) {
      throw new ReadOnly(target.path() + " is in a snapshot, which is read-only");
    }
  }

  private String temporaryBeside(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1)
        + String.format(Locale.ROOT, ".put-%016x", entropy.nextLong());
  }

  private void discard(String temporary, Exception failed) {
    try {
      remove(temporary);
    } catch (OnceFsException leftBehind) {
      failed.addSuppressed(leftBehind);
    }
  }

  private void remove(String temporary) throws OnceFsException {
    namespace.delete(temporary, true);
    new TrashClient(session).empty(temporary);
  }
}
