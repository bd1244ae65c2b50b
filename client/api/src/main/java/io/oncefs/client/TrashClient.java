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

  /** Visits the entries that were deleted at or below a path, sorted by path. */
  void forEach(String path, Consumer<DeletedInfo> visitor) throws OnceFsException {
    TrashPager pages = new TrashPager(session, path);
    while (pages.hasNext()) {
      pages.next().stream().map(TrashClient::info).forEach(visitor);
    }
  }

  /**
   * Removes those entries permanently, and returns their number. Each deletion is named by its id,
   * so an entry that is restored and deleted again meanwhile stays.
   */
  long empty(String path) throws OnceFsException {
    long removed = 0;
    TrashPager pages = new TrashPager(session, path);
    PermissionDenied denied = null;
    while (pages.hasNext()) {
      Deque<List<TrashEntry>> batches = new ArrayDeque<>(List.of(pages.next()));
      while (!batches.isEmpty()) {
        List<TrashEntry> batch = batches.pop();
        try {
          removed += expunge(batch);
        } catch (PermissionDenied refused) {
          // One forbidden entry fails its whole batch, as does a batch with too many files.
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
    return removed;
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
