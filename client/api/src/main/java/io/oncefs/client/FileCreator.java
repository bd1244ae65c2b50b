package io.oncefs.client;

import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.CreateWithMode;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import java.util.Map;

/** Creates empty files and directories. None is ever seen at its path without its mode. */
final class FileCreator {
  static final int NEW_FILE_MODE = Permission.ofNew("", "", false).mode();

  private final NamespaceClient namespace;
  private final FileEditor editor;

  FileCreator(NamespaceClient namespace, FileEditor editor) {
    this.namespace = namespace;
    this.editor = editor;
  }

  static FileOptions options(FileSettings settings) {
    return new FileOptions(
        settings.replication(), settings.minimumReplicas(), settings.chunkBytes());
  }

  /** Creates a file with the default mode. */
  FileInfo file(String path, FileSettings settings, boolean parents, Map<String, byte[]> attributes)
      throws OnceFsException {
    FileOptions options = options(settings);
    List<Attribute> checked = PropertyClient.checked(attributes);
    return editor.change(
        request ->
            checked.isEmpty()
                ? new MasterRequest.CreateFile(request, path, options, parents, true)
                : new CreateWithAttributes(request, path, options, parents, checked),
        path);
  }

  FileInfo file(
      String path, FileSettings settings, boolean parents, Map<String, byte[]> attributes, int mode)
      throws OnceFsException {
    if (isDefault(mode, false)) {
      return file(path, settings, parents, attributes);
    }
    List<Attribute> checked = PropertyClient.checked(attributes);
    return editor.change(
        request ->
            new CreateWithMode(request, path, false, options(settings), parents, checked, mode),
        path);
  }

  void directory(String path, int mode) throws OnceFsException {
    if (isDefault(mode, true)) {
      namespace.makeDirectory(path, false);
    } else {
      editor.change(
          request ->
              new CreateWithMode(request, path, true, FileOptions.DEFAULT, false, List.of(), mode),
          path);
    }
  }

  private static boolean isDefault(int mode, boolean directory) throws InvalidArgument {
    SecurityClient.requireMode(mode);
    return mode == Permission.ofNew("", "", directory).mode();
  }
}
