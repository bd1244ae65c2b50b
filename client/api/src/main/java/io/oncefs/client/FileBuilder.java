package io.oncefs.client;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.security.Permission;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Configures a new file, and creates it empty or with its content. A builder is not thread-safe.
 */
public final class FileBuilder {
  private final FileCreator creator;
  private final FileUploader uploader;
  private final String path;
  private final Map<String, byte[]> attributes = new TreeMap<>();
  private FileSettings settings = FileSettings.DEFAULT;
  private boolean parents = true;
  private boolean overwrite;
  private boolean endsRecord = true;
  private NewFileSpec.@Nullable ContentAttribute contentAttribute;
  private @Nullable String temporaryPath;
  private @Nullable Integer mode;
  private int umask;
  private @Nullable Long maxUnacked;

  FileBuilder(FileCreator creator, FileUploader uploader, String path) {
    this.creator = creator;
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
   * Sets one attribute that describes the content of a {@link #put}, such as a digest. The supplier
   * is called after the content has been read. The stored value starts with the file's id, length
   * and modification time, each in decimal and followed by a space, so that a reader can tell
   * whether the file has changed since.
   */
  public FileBuilder contentAttribute(String name, Supplier<byte[]> value) {
    this.contentAttribute =
        new NewFileSpec.ContentAttribute(
            Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
    return this;
  }

  /**
   * Sets the temporary file of a {@link #put} that needs one. It must not exist. If it is in
   * another directory than the file, that directory is created as needed.
   */
  public FileBuilder temporaryPath(String temporaryPath) {
    this.temporaryPath = Objects.requireNonNull(temporaryPath, "temporaryPath");
    return this;
  }

  /**
   * Sets whether {@link #put} replaces an existing file, which then goes to the trash. The default
   * is false. The new file takes over its permissions, as {@link OnceFs#setPermissions} sets them.
   * It also takes over its storage policy, and its retention unless that keeps less than the
   * inherited one.
   */
  public FileBuilder overwrite(boolean overwrite) {
    this.overwrite = overwrite;
    return this;
  }

  /**
   * Sets the mode, as in {@link OnceFs#chmod}, with which the file appears. The content of a {@link
   * #put} then always goes to a temporary file, which is private while it is written.
   */
  public FileBuilder mode(int mode) {
    this.mode = mode;
    return this;
  }

  /**
   * Sets permissions of the group and of others that the file must not have, such as {@code 077}.
   * They are removed from the default mode, from that of a replaced file, and from {@link #mode}.
   * The default is 0.
   *
   * @throws IllegalArgumentException unless it is between 0 and {@code 077}
   */
  public FileBuilder umask(int umask) {
    Checks.argument(
        umask >= 0 && umask <= Permission.UMASK_MAX, "a umask is between 0 and 077 (octal)");
    this.umask = umask;
    return this;
  }

  /**
   * Sets how many bytes of a {@link #put} may be unacknowledged, as {@link
   * AppenderBuilder#maxUnacked} does. The default is the client's.
   *
   * @throws IllegalArgumentException if {@code bytes} is less than 1
   */
  public FileBuilder maxUnacked(long bytes) {
    Checks.argument(bytes >= 1, "maxUnacked must be at least 1, got %s", bytes);
    this.maxUnacked = bytes;
    return this;
  }

  /**
   * Sets whether the end of a {@link #put} {@linkplain OnceFs#endRecord(long, long, byte[]) ends a
   * record}. The default is true. Pass false if appends will continue the last line.
   */
  public FileBuilder endsRecord(boolean endsRecord) {
    this.endsRecord = endsRecord;
    return this;
  }

  /**
   * Creates the file empty.
   *
   * @throws AlreadyExists if the path exists
   * @throws NotFound if the parent directory does not exist and is not to be created
   */
  public FileInfo create() throws OnceFsException {
    return creator.file(
        path,
        settings,
        parents,
        attributes,
        Objects.requireNonNullElse(mode, FileCreator.NEW_FILE_MODE) & ~umask);
  }

  /**
   * Creates the file with all bytes of a stream, atomically: readers find the whole file at the
   * path or nothing of it. Up to 256 KiB take a single request. Other content goes to a temporary
   * file in the same directory, whose name starts with {@code .put-}, and that is renamed. It is
   * deleted permanently if this method fails, but stays for a week if the process is killed. The
   * stream is not closed.
   *
   * @throws AlreadyExists if the path exists and is not to be {@linkplain #overwrite overwritten}
   * @throws IsADirectory if a directory would be overwritten
   * @throws IOException if the stream fails
   */
  public FileInfo put(InputStream content) throws IOException {
    return put(spec(), Objects.requireNonNull(content, "content"));
  }

  FileInfo put(NewFileSpec file, InputStream content) throws IOException {
    try (FileUpload upload = uploader.upload(file)) {
      upload.write(content);
      return upload.publish();
    }
  }

  /** Begins a {@link #put} whose steps the caller controls. Nothing is sent yet. */
  public FileUpload upload() {
    return uploader.upload(spec());
  }

  @Nullable Function<RequestId, MasterRequest.Change> smallRequest(NewFileSpec file, Slice content)
      throws OnceFsException {
    return uploader.smallRequest(file, content, null);
  }

  NewFileSpec spec() {
    return new NewFileSpec(
        path,
        settings,
        parents,
        new TreeMap<>(attributes),
        contentAttribute,
        overwrite,
        temporaryPath,
        mode,
        umask,
        maxUnacked,
        endsRecord);
  }
}
