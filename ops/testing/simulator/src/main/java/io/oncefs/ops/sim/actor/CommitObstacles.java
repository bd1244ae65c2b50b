package io.oncefs.ops.sim.actor;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.TransactionStatus;
import java.util.Optional;

/**
 * Finds in the masters' tables why a commit was refused with {@code PRECONDITION_FAILED}, which has
 * two causes. It must be asked while the refusal is the last applied entry of the site.
 */
public final class CommitObstacles {
  private CommitObstacles() {}

  /** Returns whether an earlier sequence of the transaction's name is prepared. */
  public static boolean isOutOfOrder(SimCluster site, long transaction, Result.Refused refused) {
    return refused.code() == Code.PRECONDITION_FAILED
        && site.read(rows -> followsPrepared(rows, transaction));
  }

  /**
   * Returns the first target that was truncated during the transaction. The masters check the order
   * first, so there is none for a commit that is out of order.
   */
  public static Optional<FileId> truncatedTarget(
      SimCluster site, long transaction, Result.Refused refused) {
    if (refused.code() != Code.PRECONDITION_FAILED || isOutOfOrder(site, transaction, refused)) {
      return Optional.empty();
    }
    return site.read(rows ->
        Optional.ofNullable(new TransactionIndex(rows).row(transaction)).stream()
            .flatMap(row -> row.status().parts().stream())
            .filter(part -> wasTruncated(rows, part))
            .map(TransactionStatus.Part::target)
            .findFirst());
  }

  private static boolean followsPrepared(RowSource rows, long transaction) {
    TransactionIndex index = new TransactionIndex(rows);
    TransactionRow row = index.row(transaction);
    long nowMillis = Counters.read(rows, Counters.Counter.CLUSTER_TIME_MILLIS);
    return row != null
        && !row.status().name().isEmpty()
        && index.named(row.status().name(), row.status().sequence()).stream()
            .anyMatch(each ->
                each.state() == TransactionStatus.State.PREPARED
                    && each.dueClusterTimeMillis() > nowMillis);
  }

  private static boolean wasTruncated(RowSource rows, TransactionStatus.Part part) {
    FileRow target = new FileTree(rows).row(part.target());
    return target != null && target.edits().truncations().count() != part.truncations();
  }
}
