package io.oncefs.client;

import io.oncefs.client.core.LastBytes;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Has the steps of a {@link FileUpload}. Small content goes to the masters with one request. Other
 * content goes to a temporary file, which is then renamed.
 */
final class FileUploader {
  private static final FileProperties.Retention KEEP_ALL = new FileProperties.Retention(0, 0);

  /**
   * A primary may open the next chunk just as the last one is sealed, so one seal may not be
   * enough.
   */
  private static final int SEALS_MAX = 3;

  private static final int COPY_BYTES = 16 << 10;

  /**
   * A temporary file.
   *
   * @param replaced the permissions of the file that it is going to replace; null if there was none
   */
  record Temporary(String path, FileId id, @Nullable FilePermissions replaced) {}

  private final NamespaceClient namespace;
  private final SecurityClient security;
  private final AppenderFactory appenders;

  private final FileEditor editor;
  private final TemporaryFiles temporaries;
  private final TailSealer sealer;
  private final FileCreator creator;
  private final PropertyClient properties;
  private final RecordEndWriter recordEnds;

  FileUploader(
      NamespaceClient namespace,
      SecurityClient security,
      AppenderFactory appenders,
      FileEditor editor,
      TemporaryFiles temporaries,
      TailSealer sealer,
      FileCreator creator,
      PropertyClient properties,
      RecordEndWriter recordEnds) {
    this.namespace = namespace;
    this.security = security;
    this.appenders = appenders;

    this.editor = editor;
    this.temporaries = temporaries;
    this.sealer = sealer;
    this.creator = creator;
    this.properties = properties;
    this.recordEnds = recordEnds;
  }

  FileUpload upload(NewFileSpec file) {
    String chosen = file.temporaryPath();
    return new FileUpload(
        this, file, chosen != null ? chosen : temporaries.pathBeside(file.path()));
  }

  /**
   * Publishes small content with one request. Returns null if it needs a temporary file after all.
   */
  @Nullable FileInfo putSmall(NewFileSpec file, Slice content, @Nullable Condition condition)
      throws OnceFsException {
    Function<RequestId, MasterRequest.Change> request = smallRequest(file, content, condition);
    try {
      return request == null ? null : editor.change(request, file.path());
    } catch (LimitExceeded largerThanAChunk) {
      // Any other limit also applies to the temporary file.
      return null;
    }
  }

  /** Returns the request that publishes a file with its content, or null if there can be none. */
  @Nullable Function<RequestId, MasterRequest.Change> smallRequest(
      NewFileSpec file, Slice content, @Nullable Condition condition) throws OnceFsException {
    if (file.mode() != null
        || content.length() > Limits.SMALL_FILE_BYTES_MAX
        || (file.umask() != 0 && !security.supports(FeatureLevel.V12))) {
      return null;
    }
    List<Attribute> given = PropertyClient.checked(file.attributes());
    NewFileSpec.ContentAttribute late = file.contentAttribute();
    Attribute described = late == null ? null : late.get();
    List<Attribute> attributes =
        file.endsRecord() ? RecordEndWriter.withEnd(given, described, content) : given;
    return request ->
        new PutFile(
            request,
            file.path(),
            FileCreator.options(file.settings()),
            file.parents(),
            attributes,
            described,
            file.overwrite(),
            condition,
            content,
            content.crc32c(),
            file.umask());
  }

  Temporary createTemporary(NewFileSpec file, String path) throws OnceFsException {
    temporaries.checkTarget(file.path(), file.overwrite());
    FilePermissions replaced = file.overwrite() ? security.find(file.path()) : null;
    FileInfo created =
        creator.file(
            path,
            file.settings(),
            file.parents() || !isBeside(path, file),
            replaced == null ? file.attributes() : Map.of(),
            FileCreator.NEW_FILE_MODE & ~file.umask());
    return new Temporary(path, new FileId(created.id()), replaced);
  }

  /** Gives a new temporary file its content and its remaining attributes, and seals it. */
  void fill(NewFileSpec file, Temporary temporary, Slice head, InputStream rest)
      throws IOException {
    if (file.mode() == null) {
      temporaries.protect(temporary.path(), temporary.replaced());
    } else {
      temporaries.makePrivate(temporary.path());
    }
    if (temporary.replaced() != null) {
      takeOverRetention(temporary.path(), file.path());
    }
    if (temporary.replaced() != null && !file.attributes().isEmpty()) {
      setAttributes(temporary, PropertyClient.checked(file.attributes()));
    }
    long length = head.length();
    LastBytes last = new LastBytes();
    try (AppendStream out = appenders.upload(temporary.path(), file.maxUnacked()).outputStream()) {
      out.write(head.array(), head.arrayOffset(), head.length());
      last.add(head.array(), head.arrayOffset(), head.length());
      byte[] buffer = new byte[COPY_BYTES];
      for (int count = rest.read(buffer); count >= 0; count = rest.read(buffer)) {
        out.write(buffer, 0, count);
        last.add(buffer, 0, count);
        length += count;
      }
    }
    FileStatus sealed = seal(temporary.id(), length);
    if (sealed.sealedLength() != length) {
      throw new PreconditionFailed(
          temporary.path()
              + " has "
              + sealed.sealedLength()
              + " bytes instead of "
              + length
              + ": another writer has changed it",
          sealed.sealedLength());
    } else if (sealed.firstOffset() > 0 && !isBeside(temporary.path(), file)) {
      throw new Trimmed("a retention has trimmed " + temporary.path(), sealed.firstOffset());
    }
    NewFileSpec.ContentAttribute late = file.contentAttribute();
    if (late != null) {
      setAttributes(
          temporary, List.of(late.get().boundTo(sealed.file(), length, sealed.modifiedMillis())));
    }
    if (file.endsRecord()) {
      recordEnds.set(temporary.path(), length, Slice.of(last.toBytes()));
    }
  }

  /** Keeps a directory's retention from trimming the upload of a file that is exempt from it. */
  private void takeOverRetention(String temporary, String replaced) throws OnceFsException {
    try {
      RetentionInfo own =
          properties.retention(replaced).filter(each -> each.path().equals(replaced)).orElse(null);
      if (own != null
          && properties
              .retention(temporary)
              .filter(each -> own.retention().keepsAtLeast(each.retention()))
              .isPresent()) {
        properties.setRetention(temporary, own.retention());
      }
    } catch (NotFound | NotADirectory | PermissionDenied unknown) {
      // The masters still pass the retention on when the file is replaced.
    }
  }

  private void setAttributes(Temporary temporary, List<Attribute> attributes)
      throws OnceFsException {
    namespace.change(
        request -> new FileChange.SetAttributes(request, temporary.path(), attributes, List.of()));
  }

  private FileStatus seal(FileId file, long length) throws OnceFsException {
    if (length > 0) {
      sealer.awaitWriterClose(file);
    }
    for (int seals = 1; ; seals++) {
      sealer.sealTail(file, length);
      FileStatus status = namespace.file(file.value());
      if (!status.openTail() || seals == SEALS_MAX) {
        return status;
      }
    }
  }

  /** Gives a complete temporary file its permissions and its name. */
  FileInfo rename(NewFileSpec file, Temporary temporary, @Nullable Condition condition)
      throws OnceFsException {
    FilePermissions latest = file.overwrite() ? security.find(file.path()) : null;
    FilePermissions wanted = latest != null ? latest : temporary.replaced();
    if (!isBeside(temporary.path(), file)) {
      String directory = directoryOf(file.path());
      if (file.parents()) {
        namespace.makeDirectory(directory, true);
      }
      FilePermissions above = wanted == null ? security.find(directory) : null;
      if (above != null) {
        wanted = new FilePermissions("", above.group(), FileCreator.NEW_FILE_MODE);
      }
    }
    Integer mode = file.mode();
    if (wanted != null) {
      security.approximate(
          temporary.path(), wanted.withMode((mode == null ? wanted.mode() : mode) & ~file.umask()));
    } else if (mode != null) {
      security.setMode(temporary.path(), mode & ~file.umask());
    }
    return editor.change(
        request ->
            condition == null
                ? new MasterRequest.Rename(request, temporary.path(), file.path(), file.overwrite())
                : new ReplaceIf(request, file.path(), temporary.path(), condition),
        file.path());
  }

  private static boolean isBeside(String temporary, NewFileSpec file) {
    return directoryOf(temporary).equals(directoryOf(file.path()));
  }

  private static String directoryOf(String path) {
    int slash = path.lastIndexOf('/');
    return slash <= 0 ? "/" : path.substring(0, slash);
  }

  void remove(String temporary) throws OnceFsException {
    temporaries.remove(temporary);
  }

  /**
   * Writes the last bytes to a temporary file. One change then appends that to the file and
   * finishes it.
   */
  FileInfo finish(String path, byte[] last) throws OnceFsException {
    FileStatus file = namespace.file(path);
    TemporaryFiles.refuseSnapshot(file);
    if (file.access() == Access.FINISHED) {
      throw new FileFinished(path + " is finished already, so nothing was appended");
    }
    if (last.length == 0) {
      return editor.concat(path, List.of(), true);
    }
    String temporary = temporaries.pathBeside(path);
    FileOptions options = file.options();
    creator.file(
        temporary,
        new FileSettings(options.replication(), options.minimumReplicas(), options.chunkBytes()),
        false,
        Map.of());
    try {
      temporaries.protect(temporary, security.find(path));
      // A retention that trimmed the temporary file would remove bytes from the middle of the file.
      namespace.change(request -> new SetRetention(request, temporary, KEEP_ALL));
      try (AppendStream out = appenders.at(temporary).create(false).open().outputStream()) {
        out.write(last, 0, last.length);
      }
      return editor.concat(path, List.of(temporary), true);
    } catch (OnceFsException failed) {
      temporaries.discard(temporary, failed);
      throw failed;
    }
  }
}
