package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.TrashEntry;
import io.oncefs.protocol.MasterRequest.Expunge;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Lists and empties the trash one page at a time, because it may not fit in memory. */
final class TrashClient {
  private final ClusterSession session;

  TrashClient(ClusterSession session) {
    this.session = session;
  }

  /** Hands on what was deleted at a path or below it, by path. */
  void forEach(String path, Consumer<DeletedInfo> visitor) throws OnceFsException {
    TrashPager pages = new TrashPager(session, path);
    while (pages.hasNext()) {
      pages.next().stream().map(TrashClient::info).forEach(visitor);
    }
  }

  /**
   * Gives it up; says how many deletions there were. Each is named, so nothing goes that was taken
   * back and deleted again.
   */
  long empty(String path) throws OnceFsException {
    long gone = 0;
    TrashPager pages = new TrashPager(session, path);
    PermissionDenied denied = null;
    while (pages.hasNext()) {
      Deque<List<TrashEntry>> batches = new ArrayDeque<>(List.of(pages.next()));
      while (!batches.isEmpty()) {
        List<TrashEntry> batch = batches.pop();
        try {
          gone += expunge(batch);
        } catch (PermissionDenied refused) {
          // One entry refuses its whole batch, and so do too many files in all of them.
          if (batch.size() > 1) {
            batches.push(batch.subList(batch.size() / 2, batch.size()));
            batches.push(batch.subList(0, batch.size() / 2));
          } else if (denied == null) {
            denied = refused;
          }
        }
      }
    }
    if (denied != null) {
      throw denied;
    }
    return gone;
  }

  private long expunge(List<TrashEntry> page) throws OnceFsException {
    List<Long> deletions = page.stream().map(each -> each.mark().order()).toList();
    return deletions.isEmpty()
        ? 0
        : ExceptionMapper.await(
                session.change(
                    request -> new Expunge(request, deletions), MasterReply.Deleted.class))
            .entries();
  }

  private static DeletedInfo info(TrashEntry entry) {
    return new DeletedInfo(
        entry.mark().path(),
        entry.directory(),
        entry.length(),
        entry.deletedMillis(),
        entry.leftMillis());
  }
}
