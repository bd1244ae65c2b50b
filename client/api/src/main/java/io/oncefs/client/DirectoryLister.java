package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.read.FileLengthLookup;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListDirectory;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists directories. It asks for the lengths of all open files in parallel. */
final class DirectoryLister {
  /** Long enough to seal a chunk whose primary is silent, if most of its replicas are reachable. */
  private static final long LENGTH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ClusterSession session;

  DirectoryLister(ClusterSession session) {
    this.session = session;
  }

  void forEach(String path, Consumer<FileInfo> visitor) throws OnceFsException {
    String startAfter = "";
    boolean complete = false;
    while (!complete) {
      MasterReply.Page page = fetchPage(path, startAfter, Limits.PAGE_MAX);
      List<FileInfo> entries = infos(page);
      entries.forEach(visitor);
      complete = page.complete() || entries.isEmpty();
      if (!complete) {
        startAfter = entries.get(entries.size() - 1).name();
      }
    }
  }

  List<FileInfo> page(String path, String startAfter, int max) throws OnceFsException {
    return infos(fetchPage(path, startAfter, Math.min(max, Limits.PAGE_MAX)));
  }

  private MasterReply.Page fetchPage(String path, String startAfter, int max)
      throws OnceFsException {
    ListDirectory request =
        new ListDirectory(TextChecks.path(path), TextChecks.path(startAfter), max);
    return ExceptionMapper.await(session.ask(request, MasterReply.Page.class));
  }

  private List<FileInfo> infos(MasterReply.Page page) throws OnceFsException {
    List<@Nullable CompletableFuture<FileLengthLookup.Measured>> lengths = new ArrayList<>();
    for (FileStatus each : page.entries()) {
      boolean growing = !each.directory() && each.openTail();
      lengths.add(growing ? session.measure(each.file(), LENGTH_TIMEOUT_NANOS) : null);
    }
    List<FileInfo> infos = new ArrayList<>();
    for (int i = 0; i < lengths.size(); i++) {
      infos.add(measured(page.entries().get(i), lengths.get(i)));
    }
    return infos;
  }

  /**
   * Falls back to the sealed length, so that one unreachable tail does not fail the whole listing.
   */
  private static FileInfo measured(
      FileStatus status, @Nullable CompletableFuture<FileLengthLookup.Measured> length)
      throws OnceFsException {
    if (length == null) {
      return info(status);
    }
    try {
      return info(status, ExceptionMapper.await(length));
    } catch (Unavailable | NotFound unknown) {
      return info(status);
    }
  }

  /** Converts a status. The length is inexact if the file has an open tail. */
  static FileInfo info(FileStatus status) {
    return info(
        status,
        status.sealedLength(),
        !status.openTail(),
        status.firstOffset(),
        status.modifiedMillis());
  }

  /** Converts the status of a file whose exact length is known. */
  static FileInfo info(FileStatus status, long length) {
    return info(status, length, true, status.firstOffset(), status.modifiedMillis());
  }

  static FileInfo info(FileStatus status, FileLengthLookup.Measured measured) {
    return info(
        status.with(measured.layout().revisions()),
        measured.length(),
        true,
        measured.layout().firstOffset(),
        Math.max(
            status.modifiedMillis(),
            measured.appendedMillis() == 0 ? Long.MIN_VALUE : measured.appendedMillis()));
  }

  private static FileInfo info(
      FileStatus status, long length, boolean exact, long firstOffset, long modifiedMillis) {
    return new FileInfo(
        status.path(),
        status.directory(),
        status.directory() ? 0 : length,
        exact,
        status.openTail(),
        status.chunks(),
        status.createdMillis(),
        modifiedMillis,
        status.options().replication(),
        status.options().minimumReplicas(),
        status.options().chunkBytes(),
        status.file().value(),
        firstOffset,
        !status.directory() && status.access() != Access.WRITABLE,
        status.access() == Access.SNAPSHOT,
        FileRevisions.of(status.revisions()));
  }
}
