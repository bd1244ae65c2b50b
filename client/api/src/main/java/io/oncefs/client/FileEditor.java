package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkInfo;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends the changes that edit, share or atomically create the content of files. */
final class FileEditor {
  private static final FileProperties.Retention KEEP_ALL = new FileProperties.Retention(0, 0);
  private static final long CLOSE_PAUSE_MILLIS_MAX = 512;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final AppenderFactory appenders;
  private final SharedAppenderCache shared;
  private final Entropy entropy;

  FileEditor(
      ClusterSession session,
      NamespaceClient namespace,
      AppenderFactory appenders,
      SharedAppenderCache shared,
      Entropy entropy) {
    this.session = session;
    this.namespace = namespace;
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

  FileInfo cloneFile(String from, String to) throws OnceFsException {
    String source = TextChecks.path(from);
    return change(request -> new Clone(request, to, source), to);
  }

  FileInfo replaceIf(String from, String to, FileCondition condition) throws OnceFsException {
    return change(request -> new ReplaceIf(request, to, from, condition.condition()), from, to);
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
    FileInfo created = create(temporary, settings, parents, attributes);
    FileId file = new FileId(created.id());
    try {
      long length = write(temporary, content);
      if (length > 0) {
        awaitWriterClose(file);
      }
      sealTail(file, length);
      if (length > created.chunkBytes()) {
        // If the last record filled its chunk, the primary may have just opened the next one.
        sealTail(file, length);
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
      namespace.delete(temporary, false);
      new TrashClient(session).empty(temporary);
    } catch (OnceFsException leftBehind) {
      failed.addSuppressed(leftBehind);
    }
  }
}
