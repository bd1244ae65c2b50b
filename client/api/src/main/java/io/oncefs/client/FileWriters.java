package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.ShellWord;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply.WriterPage;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists, fences and removes the writers of one file. This is an administrative interface;
 * applications use {@link Appender}. It stays bound to the file across renames. Its methods throw
 * {@link IllegalArgumentException} for a {@linkplain AppenderBuilder#writer malformed name}. They
 * throw {@link FileFinished} once the file is final.
 */
public final class FileWriters {
  private final ClusterSession session;
  private final FileId file;
  private final String path;

  FileWriters(ClusterSession session, FileId file) {
    this(session, file, "");
  }

  FileWriters(ClusterSession session, FileStatus status) {
    this(session, status.file(), status.path());
  }

  private FileWriters(ClusterSession session, FileId file, String path) {
    this.path = path;
    this.session = session;
    this.file = file;
  }

  /**
   * Returns all writers that the file remembers. Named and anonymous writers are grouped, and each
   * group is sorted.
   */
  public List<WriterInfo> list() throws OnceFsException {
    List<WriterInfo> all = new ArrayList<>();
    WriterId from = null;
    do {
      WriterPage page = ExceptionMapper.await(session.writers(file, from, Limits.PAGE_MAX), path);
      page.rows().forEach(row -> all.add(info(row)));
      from = page.next();
    } while (from != null);
    return all;
  }

  /**
   * Returns the writers as of the seal of the file's last chunk, or none if that chunk is open.
   * Unlike {@link #list}, it opens no chunk.
   */
  public List<WriterInfo> listIfSealed() throws OnceFsException {
    return ExceptionMapper.await(session.writersIfSealed(file), path).stream()
        .map(FileWriters::info)
        .toList();
  }

  /** Returns the writer with this name, or empty if the file has none. */
  public Optional<WriterInfo> find(String name) throws OnceFsException {
    WriterRow row = row(name);
    return row == null ? Optional.empty() : Optional.of(info(row));
  }

  /**
   * Fences the appender that currently uses this name. Its unacknowledged records may or may not be
   * in the file. The name can be opened again.
   *
   * @return the writer's state after the fence
   * @throws NotFound if the file has no writer with this name
   * @throws WriterFenced if the name was opened concurrently
   */
  public WriterInfo fence(String name) throws OnceFsException {
    WriterRow row = requireRow(name);
    return info(ExceptionMapper.await(session.fenceWriter(file, row.writer(), row.epoch())));
  }

  /**
   * Permanently bars this name from the file. Later use of it throws {@link WriterExpired}. The
   * records that it appended stay in the file.
   *
   * @throws NotFound if the file has no writer with this name
   */
  public void remove(String name) throws OnceFsException {
    ExceptionMapper.await(session.removeWriter(file, requireRow(name).writer()));
  }

  private WriterRow requireRow(String name) throws OnceFsException {
    WriterRow row = row(name);
    if (row == null) {
      throw new NotFound(
          path
              + " has no writer '"
              + name
              + "'; `oncefs writer ls "
              + ShellWord.of(path)
              + "` lists them");
    }
    return row;
  }

  private @Nullable WriterRow row(String name) throws OnceFsException {
    WriterId writer = WriterId.named(Objects.requireNonNull(name, "name"));
    List<WriterRow> page = ExceptionMapper.await(session.writers(file, writer, 1), path).rows();
    return !page.isEmpty() && page.get(0).writer().equals(writer) ? page.get(0) : null;
  }

  private static WriterInfo info(WriterRow row) {
    WriterInfo.State state =
        switch (row.life()) {
          case ACTIVE -> WriterInfo.State.ACTIVE;
          case CLOSED -> WriterInfo.State.CLOSED;
          case EXPIRED -> WriterInfo.State.REMOVED;
        };
    WriterEpoch epoch = row.epoch();
    return new WriterInfo(
        row.writer().text(),
        row.writer().isNamed(),
        state,
        epoch.value(),
        row.lastSequence(),
        row.idleMillis());
  }
}
