package io.oncefs.client;

import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange.Condition;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An atomic put in two steps: {@link #write} takes the content, and {@link #publish} makes the file
 * appear. A refused {@code publish} can be repeated, for example after creating the directory.
 * Closing an upload that was not published discards its content.
 *
 * <p>One thread uses an upload, but any thread may close it.
 */
public final class FileUpload implements AutoCloseable {
  private final FileUploader uploader;
  private final NewFileSpec file;
  private final String temporary;

  /** The content, for as long as it may be sent with the request that publishes it. */
  private @Nullable Slice small;

  private FileUploader.@Nullable Temporary staged;
  private boolean started;
  private boolean written;
  private boolean closed;

  FileUpload(FileUploader uploader, NewFileSpec file, String temporary) {
    this.uploader = uploader;
    this.file = file;
    this.temporary = temporary;
  }

  /** Returns the path of the temporary file, which is created only if the content needs one. */
  public String temporaryPath() {
    return temporary;
  }

  /**
   * Reads a stream to its end, and does not close it. Up to 256 KiB stay in memory. More goes to
   * the temporary file, after a check that the path can be used.
   *
   * @throws AlreadyExists if the path exists and is not to be overwritten
   * @throws IsADirectory if a directory would be overwritten
   * @throws Trimmed if a retention has trimmed a temporary file in another directory
   * @throws IOException if the stream fails
   * @throws IllegalStateException if this method was called before
   */
  public void write(InputStream content) throws IOException {
    if (started) {
      throw new IllegalStateException("the upload has its content already");
    }
    started = true;
    byte[] head = content.readNBytes(Limits.SMALL_FILE_BYTES_MAX + 1);
    if (head.length <= Limits.SMALL_FILE_BYTES_MAX) {
      small = Slice.of(head);
    } else {
      uploader.fill(file, stage(), Slice.of(head), content);
    }
    written = true;
  }

  private synchronized FileUploader.Temporary stage() throws OnceFsException {
    requireOpen();
    FileUploader.Temporary created = uploader.createTemporary(file, temporary);
    staged = created;
    return created;
  }

  /**
   * Makes the file appear at its path, and ends the upload.
   *
   * @throws AlreadyExists if the path exists and is not to be overwritten
   * @throws IsADirectory if a directory would be overwritten
   * @throws NotFound if the parent directory does not exist and is not to be created
   * @throws IllegalStateException unless {@link #write} has succeeded
   */
  public FileInfo publish() throws IOException {
    return publishIf(file, null);
  }

  /**
   * Like {@link #publish()}, but never in place of another file, even if the upload is to
   * {@linkplain FileBuilder#overwrite overwrite}.
   *
   * @throws AlreadyExists if the path exists
   */
  public FileInfo publishIfAbsent() throws IOException {
    return publishIf(file.withOverwrite(false), null);
  }

  /**
   * Like {@link #publish()}, but only in place of a file that meets a condition.
   *
   * @throws PreconditionFailed if the path does not exist or does not meet the condition
   * @throws IllegalStateException unless the upload is to {@linkplain FileBuilder#overwrite
   *     overwrite}
   */
  public FileInfo publish(FileCondition condition) throws IOException {
    if (!file.overwrite()) {
      throw new IllegalStateException("only an upload that overwrites can have a condition");
    }
    return publishIf(file, condition.condition());
  }

  private synchronized FileInfo publishIf(NewFileSpec spec, @Nullable Condition condition)
      throws IOException {
    requireOpen();
    if (!written) {
      throw new IllegalStateException("the upload has no complete content");
    }
    Slice content = small;
    FileInfo published = content == null ? null : uploader.putSmall(spec, content, condition);
    if (published == null) {
      if (content != null) {
        FileUploader.Temporary created = stage();
        small = null;
        written = false;
        uploader.fill(file, created, content, InputStream.nullInputStream());
        written = true;
      }
      published = uploader.rename(spec, Objects.requireNonNull(staged), condition);
    }
    staged = null;
    closed = true;
    return published;
  }

  private void requireOpen() throws ClientClosed {
    if (closed) {
      throw new ClientClosed("the upload of " + file.path() + " has ended");
    }
  }

  /**
   * Deletes the temporary file permanently, if there is one. It waits for a running {@code
   * publish}.
   */
  @Override
  public synchronized void close() throws OnceFsException {
    closed = true;
    if (staged != null) {
      staged = null;
      uploader.remove(temporary);
    }
  }
}
