package io.oncefs.master.leader.gc;

import static io.oncefs.protocol.MasterRequest.SettledOrder.Kind.DROPPED;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.OldestDeletions;
import io.oncefs.master.core.namespace.Trash;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.TrashRow;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires deleted files from the trash, and then removes their rows from the tables in steps. It
 * must be faster than clients can delete, or the tables would grow without bound. It therefore
 * clears many trees per round trip to the log.
 */
public final class GarbageCollector {
  private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);

  /** Roots of deleted trees that are looked at, and cleared, together. */
  private static final int DETACHED_MAX = 64;

  /** Of all these trees together: what clients ask for meanwhile does not wait for long. */
  private static final int RECLAIM_ROWS = 500;

  private static final int TRASH_ROWS = 500;

  private static final int DROP_ROWS = 500;

  private final Proposer proposer;
  private final TableViews views;
  private final long trashMillis;
  private final DeletedTrees deleted = new DeletedTrees(DETACHED_MAX);
  private final OldestDeletions oldest = new OldestDeletions();
  private boolean emptying;
  private boolean settling;
  private int underWay;

  /**
   * @param trashMillis for how long a deletion can be taken back
   */
  public GarbageCollector(Proposer proposer, TableViews views, long trashMillis) {
    this.proposer = proposer;
    this.views = views;
    this.trashMillis = trashMillis;
  }

  /** To be called every second or so. */
  public void tick() {
    emptyTrash();
    reclaim();
    settleForgotten();
  }

  /** A server that is forgotten never says that it has dropped what it was to drop. */
  private void settleForgotten() {
    Command.SettleOrders drops = settling ? null : views.look(GarbageCollector::dropsOfForgotten);
    if (drops != null) {
      settling = true;
      proposer.propose(drops, answer -> settling = false);
    }
  }

  private static Command.@Nullable SettleOrders dropsOfForgotten(RowSource rows) {
    ChunkIndex index = new ChunkIndex(rows);
    for (StoreId store : new Registry(rows).forgotten()) {
      List<SettledOrder> drops =
          index.drops(store, new ChunkId(1), DROP_ROWS, DROP_ROWS, row -> true).orders().stream()
              .map(each -> new SettledOrder(each.number(), each.chunk(), DROPPED, Position.ZERO))
              .toList();
      if (!drops.isEmpty()) {
        return new Command.SettleOrders(store, drops);
      }
    }
    return null;
  }

  /**
   * One step for each of the next deleted trees whose tail, if any, is sealed. No two commands that
   * are under way concern the same tree: the next ones are looked for once all are answered.
   */
  private void reclaim() {
    if (underWay > 0 || !proposer.leads()) {
      return;
    }
    List<FileRow> roots = views.look(deleted::next);
    roots.stream().filter(FileRow::openTail).forEach(this::giveUpTail);
    List<FileRow> cleared = roots.stream().filter(each -> !each.openTail()).toList();
    deleted.begin(cleared);
    underWay = cleared.size();
    int directories = (int) cleared.stream().filter(FileRow::directory).count();
    int files = cleared.size() - directories;
    for (FileRow each : cleared) {
      reclaim(each.id(), each.directory() ? rows(directories, files) : rows(files, directories));
    }
  }

  /**
   * For each of its kind. Directories have half of the rows for themselves: what is in them can be
   * cleared only once they have let go of it.
   */
  private static int rows(int ofThisKind, int others) {
    return (others == 0 ? RECLAIM_ROWS : RECLAIM_ROWS / 2) / ofThisKind;
  }

  /**
   * Ends the tail of a file that is deleted for good once every server that may have something of
   * it was forgotten: nobody can ever answer its fence, and nobody can ask what it held.
   */
  private void giveUpTail(FileRow deleted) {
    ChunkId last = deleted.lastChunk();
    ChunkRow tail = last == null ? null : views.look(rows -> new ChunkIndex(rows).row(last));
    if (tail != null && tail.isOpen() && views.look(rows -> isForgotten(rows, tail))) {
      LOG.warn(
          "sealing {} of deleted {} as empty: its chunkservers were forgotten",
          tail.id(),
          deleted.id());
      proposer.propose(
          new Command.Seal(tail.id(), Position.ZERO, List.of(), null, null), unheard -> {});
    }
  }

  private static boolean isForgotten(RowSource rows, ChunkRow tail) {
    Registry registry = new Registry(rows);
    return tail.replicas().stream()
        .allMatch(each -> registry.duty(each.store()).duty() == AdminState.FORGOTTEN);
  }

  /** What has been in the trash for long enough goes, a step at a time. */
  private void emptyTrash() {
    if (emptying || !views.look(this::isTrashDue)) {
      return;
    }
    emptying = true;
    proposer.propose(
        new Command.EmptyTrash(trashMillis, TRASH_ROWS),
        answer -> {
          emptying = false;
          if (hasCleared(answer)) {
            tick();
          }
        });
  }

  private boolean isTrashDue(RowSource rows) {
    for (long number : oldest.find(rows, 1)) {
      TrashRow row = rows.rows(NamespaceTables.TRASH).get(number);
      return row != null && Trash.dueMillis(rows, row, trashMillis) <= proposer.ledMillis();
    }
    return false;
  }

  private void reclaim(FileId root, int rows) {
    proposer.propose(
        new Command.Reclaim(root, rows),
        answer -> {
          underWay--;
          if (hasCleared(answer)) {
            reclaim();
          }
        });
  }

  private static boolean hasCleared(ProposalResult answer) {
    return answer instanceof ProposalResult.Applied applied
        && applied.result() instanceof Result.Cleared;
  }
}
