package io.oncefs.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Configures a new file, and creates it empty or with its content. A builder is not thread-safe.
 */
public final class FileBuilder {
  private final FileUploader uploader;
  private final String path;
  private final Map<String, byte[]> attributes = new TreeMap<>();
  private FileSettings settings = FileSettings.DEFAULT;
  private boolean parents = true;
  private boolean overwrite;

  FileBuilder(FileUploader uploader, String path) {
    this.uploader = uploader;
    this.path = path;
  }

  /** Sets the replication and the chunk size. The default is {@link FileSettings#DEFAULT}. */
  public FileBuilder settings(FileSettings settings) {
    this.settings = Objects.requireNonNull(settings, "settings");
    return this;
  }

  /** Sets whether missing parent directories are created. The default is true. */
  public FileBuilder parents(boolean parents) {
    this.parents = parents;
    return this;
  }

  /** Adds an attribute, within the limits of {@link OnceFs#setAttribute}. */
  public FileBuilder attribute(String name, byte[] value) {
    attributes.put(Objects.requireNonNull(name, "name"), value.clone());
    return this;
  }

  /**
   * Sets whether {@link #put} replaces an existing file, which then goes to the trash. The default
   * is false. The new file takes over its permissions, as {@link OnceFs#setPermissions} sets them.
   */
  public FileBuilder overwrite(boolean overwrite) {
    this.overwrite = overwrite;
    return this;
  }

  /**
   * Creates the file empty.
   *
   * @throws AlreadyExists if the path exists
   * @throws NotFound if the parent directory does not exist and is not to be created
   */
  public FileInfo create() throws OnceFsException {
    return uploader.create(path, settings, parents, attributes);
  }

  /**
   * Creates the file with all bytes of a stream, atomically: readers find the whole file at the
   * path or nothing of it. The bytes go to a temporary file in the same directory, whose name
   * starts with {@code .put-}, and that is renamed. It is deleted permanently if this method fails,
   * but stays if the process is killed. The stream is not closed.
   *
   * @throws AlreadyExists if the path exists and is not to be {@linkplain #overwrite overwritten}
   * @throws IsADirectory if a directory would be overwritten
   * @throws IOException if the stream fails
   */
  public FileInfo put(InputStream content) throws IOException {
    return uploader.put(
        path, settings, parents, attributes, Objects.requireNonNull(content, "content"), overwrite);
  }
}
