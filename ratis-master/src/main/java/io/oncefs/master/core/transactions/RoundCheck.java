package io.oncefs.master.core.transactions;

import io.oncefs.master.core.chunks.TailCapacities;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a small transaction can be committed in the tails of its targets. The leader asks
 * before the transaction joins a round, and every master asks again when it applies the commit.
 *
 * <p>A transaction that fails here is staged, and is then either committed or refused with the
 * exact cause.
 */
public final class RoundCheck {
  private final RowSource rows;
  private final TransactionIndex index;
  private final FileTree tree;

  public RoundCheck(RowSource rows) {
    this.rows = rows;
    this.index = new TransactionIndex(rows);
    this.tree = new FileTree(rows);
  }

  /** Whether the transaction can be committed at this cluster time. */
  public boolean admits(RoundMember member, long clusterTimeMillis) {
    TransactionRow row = index.row(member.transaction());
    // A snapshot gets each tail when it is sealed, so it could get only some parts of a round.
    return Counters.level(rows).includes(FeatureLevel.V4)
        && new SnapshotProgress(rows).building() == null
        && row != null
        && isNext(row, clusterTimeMillis)
        && areWritable(member.parts())
        && member.parts().stream()
            .allMatch(
                each -> new MirrorIndex(rows).refusalToCommit(each.target(), row.id()) == null)
        && denial(member) == null;
  }

  /** Whether it is open, has staged nothing, and follows no undecided sequence of its name. */
  private boolean isNext(TransactionRow row, long clusterTimeMillis) {
    TransactionStatus status = row.status();
    return row.state() == State.OPEN
        && row.dueClusterTimeMillis() > clusterTimeMillis
        && status.parts().isEmpty()
        && (status.name().isEmpty()
            || status.sequence() == index.lastSequence(status.name()) + 1
            || index.named(status.name(), status.sequence()).isEmpty());
  }

  private boolean areWritable(List<RoundMember.Range> parts) {
    List<PropertyIndex.Charge> charges = new ArrayList<>();
    for (RoundMember.Range each : parts) {
      if (TransactionParts.unlessWritable(tree, each.target()) != null) {
        return false;
      }
      FileRow target = tree.existing(each.target());
      // The round opens a missing tail, which is charged by the time that the commit is checked.
      long tailBytes =
          target.openTail() || each.length() == 0 ? 0 : new TailCapacities(rows).next(target, 0);
      FileRow directory = tree.existing(Namespace.parentOf(target));
      charges.add(new PropertyIndex.Charge(directory, new Usage(0, tailBytes + each.length())));
    }
    return new PropertyIndex(rows).refusal(charges) == null;
  }

  /** Returns the reason why its user may not commit a known transaction; otherwise null. */
  public @Nullable Refused denial(RoundMember member) {
    User user = member.user();
    TransactionRow row = user == null ? null : index.row(member.transaction());
    return user == null || row == null
        ? null
        : new TransactionOwners(rows)
            .refusalToCommit(
                user,
                row.status(),
                member.parts().stream().map(RoundMember.Range::target).toList());
  }

  /** Returns the status of a decided transaction that the user may see; otherwise null. */
  public @Nullable TransactionStatus decision(long transaction, @Nullable User user) {
    TransactionRow row = index.row(transaction);
    return row != null
            && row.state().isDecided()
            && (user == null || new TransactionOwners(rows).owns(user, row.status()))
        ? index.status(row)
        : null;
  }
}
