package io.oncefs.client;

import io.oncefs.common.FileId;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.FileProperties;
import io.oncefs.protocol.FileProperties.Attribute;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.FileStatus.Access;
import io.oncefs.protocol.MasterRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Creates files, and writes content that must appear atomically through a temporary file. */
final class FileUploader {
  private static final FileProperties.Retention KEEP_ALL = new FileProperties.Retention(0, 0);

  private final NamespaceClient namespace;
  private final SecurityClient security;
  private final AppenderFactory appenders;
  private final SharedAppenderCache shared;
  private final FileEditor editor;
  private final TemporaryFiles temporaries;
  private final TailSealer sealer;

  FileUploader(
      NamespaceClient namespace,
      SecurityClient security,
      AppenderFactory appenders,
      SharedAppenderCache shared,
      FileEditor editor,
      TemporaryFiles temporaries,
      TailSealer sealer) {
    this.namespace = namespace;
    this.security = security;
    this.appenders = appenders;
    this.shared = shared;
    this.editor = editor;
    this.temporaries = temporaries;
    this.sealer = sealer;
  }

  FileInfo create(
      String path, FileSettings settings, boolean parents, Map<String, byte[]> attributes)
      throws OnceFsException {
    FileOptions options =
        new FileOptions(settings.replication(), settings.minimumReplicas(), settings.chunkBytes());
    List<Attribute> checked = PropertyClient.checked(attributes);
    // Masters of every release understand the plain request.
    return editor.change(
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
    temporaries.checkTarget(path, overwrite);
    String temporary = temporaries.pathBeside(path);
    FilePermissions replaced = overwrite ? security.find(path) : null;
    FileInfo created =
        create(temporary, settings, parents, replaced == null ? attributes : Map.of());
    FileId file = new FileId(created.id());
    try {
      temporaries.protect(temporary, replaced);
      if (replaced != null && !attributes.isEmpty()) {
        List<Attribute> checked = PropertyClient.checked(attributes);
        namespace.change(
            request -> new FileChange.SetAttributes(request, temporary, checked, List.of()));
      }
      long length = write(temporary, content);
      if (length > 0) {
        sealer.awaitWriterClose(file);
      }
      sealer.sealTail(file, length);
      if (length > created.chunkBytes()) {
        // If the last record filled its chunk, the primary may have just opened the next one.
        sealer.sealTail(file, length);
      }
      FilePermissions latest = overwrite ? security.find(path) : null;
      if (latest != null || replaced != null) {
        security.approximate(temporary, latest != null ? latest : Objects.requireNonNull(replaced));
      }
      FileStatus moved = shared.forgetAfter(() -> namespace.move(temporary, path, overwrite), path);
      return DirectoryLister.info(moved, length);
    } catch (IOException | RuntimeException failed) {
      temporaries.discard(temporary, failed);
      throw failed;
    }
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
    create(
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

  private long write(String path, InputStream content) throws IOException {
    try (AppendStream out = appenders.at(path).create(false).open().outputStream()) {
      return content.transferTo(out);
    }
  }
}
