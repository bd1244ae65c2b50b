package io.oncefs.master.core.transactions;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.TailCapacities;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.requests.Requests;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a small transaction can be committed in the tails of its targets. The leader asks
 * before the transaction joins a round, and every master asks again when it applies the commit.
 *
 * <p>A transaction that fails here is staged, and is then either committed or refused with the
 * exact cause. The tables must not change while an instance is used.
 */
public final class RoundCheck {
  private final RowSource rows;
  private final TransactionIndex index;
  private final FileTree tree;

  /** The members of a round share their files, so each is examined once. */
  private final Map<FileId, Optional<Target>> targets = new HashMap<>();

  /**
   * A writable file.
   *
   * @param limited whether a quota of bytes applies to it
   */
  private record Target(FileRow row, String path, boolean limited) {}

  public RoundCheck(RowSource rows) {
    this.rows = rows;
    this.index = new TransactionIndex(rows);
    this.tree = new FileTree(rows);
  }

  /** Whether the transaction can be committed at this cluster time. */
  public boolean admits(RoundMember member, long clusterTimeMillis) {
    RoundMember.Opening opening = member.opening();
    return areWritable(member.parts())
        && !isAwaitedBySnapshot(member.parts())
        && (opening == null
            ? mayCommit(member, clusterTimeMillis)
            : mayBeginAndCommit(member, opening));
  }

  /**
   * Returns the keys of a member that must be unique within its round: its id or request id, and
   * its name. Each member is checked before any is applied, so two with the same sequence would
   * both commit.
   */
  public List<Object> identities(RoundMember member) {
    RoundMember.Opening opening = member.opening();
    Object id = opening == null ? member.transaction() : opening.begin().request();
    TransactionRow row = index.row(member.transaction());
    BeginTransaction begin = member.begin();
    String name = row != null ? row.status().name() : begin != null ? begin.name() : "";
    return name.isEmpty() ? List.of(id) : List.of(id, name);
  }

  /** A snapshot gets each tail when it is sealed, so it could get only some parts of a round. */
  private boolean isAwaitedBySnapshot(List<RoundMember.Range> parts) {
    SnapshotProgress snapshot = new SnapshotProgress(rows);
    return snapshot.building() != null
        && (!Counters.level(rows).includes(FeatureLevel.V10)
            || parts.stream().anyMatch(each -> snapshot.awaits(tree.existing(each.target()))));
  }

  private boolean mayCommit(RoundMember member, long clusterTimeMillis) {
    TransactionRow row = index.row(member.transaction());
    return Counters.level(rows).includes(FeatureLevel.V4)
        && row != null
        && isNext(row, clusterTimeMillis)
        && mirrorsAllow(member)
        && denial(member) == null;
  }

  private boolean mirrorsAllow(RoundMember member) {
    MirrorIndex mirrors = new MirrorIndex(rows);
    return member.parts().stream()
        .allMatch(each -> mirrors.refusalToCommit(each.target(), member.transaction()) == null);
  }

  private boolean mayBeginAndCommit(RoundMember member, RoundMember.Opening opening) {
    boolean isNew = Requests.find(rows, opening.begin().request()) == null;
    if (!isNew || !Counters.level(rows).includes(FeatureLevel.V10)) {
      return false;
    }
    if (!(opening.begin() instanceof BeginTransaction begin)) {
      return mayMirror((MirrorChange) opening.begin(), member);
    }
    User user = member.user();
    return (begin.name().isEmpty() || isNewSequence(begin, opening.follows()))
        && mirrorsAllow(member)
        && (user == null
            || new TransactionOwners(rows).mayBeginAndCommit(user, begin.name(), member.parts()));
  }

  /** Whether it follows the expected commit, and neither repeats nor overtakes a prepared one. */
  private boolean isNewSequence(BeginTransaction begin, BeginAndCommit.@Nullable Follows follows) {
    TransactionRow last = index.lastCommit(begin.name());
    long sequence = last == null ? 0 : last.status().sequence();
    return begin.sequence() > sequence
        && (follows == null || isExpected(follows, last == null ? 0 : last.id(), sequence))
        && index.named(begin.name(), begin.sequence() + 1).stream()
            .noneMatch(each -> each.state() == State.PREPARED);
  }

  /** Equal sequences are not enough: after a restore, a rival can commit a lost sequence again. */
  private static boolean isExpected(BeginAndCommit.Follows follows, long id, long sequence) {
    return follows.sequence() == sequence
        && (follows.transaction() == 0 || follows.transaction() == id);
  }

  /** Whether the mirror's begin is sure to succeed, and all targets are its copies. */
  private boolean mayMirror(MirrorChange change, RoundMember member) {
    MirrorIndex mirrors = new MirrorIndex(rows);
    MirrorIndex.Enclosing mirror = mirrors.at(change.path());
    return mirror != null
        && mirror.row().isRunning()
        && mirror.row().lease().session() == change.session()
        && Counters.read(rows, Counter.TRANSACTIONS_UNDECIDED) < Limits.TRANSACTIONS_UNDECIDED_MAX
        && ((MirrorStep.Begin) change.steps().get(0))
            .names().stream().allMatch(each -> index.lastSequence(each.name()) <= each.sequence())
        && member.parts().stream()
            .allMatch(each -> mirrors.contains(mirror.row().id(), tree.existing(each.target())));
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
      Target found = targets.computeIfAbsent(each.target(), this::writable).orElse(null);
      if (found == null || !(each.path().isEmpty() || each.path().equals(found.path()))) {
        return false;
      } else if (!found.limited()) {
        continue;
      }
      FileRow target = found.row();
      // The round opens a missing tail, which is charged by the time that the commit is checked.
      long tailBytes =
          target.openTail() || each.length() == 0 ? 0 : new TailCapacities(rows).next(target, 0);
      FileRow directory = tree.existing(Namespace.parentOf(target));
      charges.add(new PropertyIndex.Charge(directory, new Usage(0, tailBytes + each.length())));
    }
    return new PropertyIndex(rows).refusal(charges) == null;
  }

  private Optional<Target> writable(FileId file) {
    if (TransactionParts.unlessWritable(tree, file) != null) {
      return Optional.empty();
    }
    FileRow row = tree.existing(file);
    return Optional.of(
        new Target(
            row, String.valueOf(tree.pathOf(file)), new TailCapacities(rows).isLimited(row)));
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

  /** Returns the status of a member whose round has just committed; null if it is forgotten. */
  public @Nullable TransactionStatus commitOf(RoundMember member) {
    RoundMember.Opening opening = member.opening();
    if (opening == null) {
      return decision(member.transaction(), null);
    }
    return Requests.find(rows, opening.begin().request()) instanceof Result.Transaction stored
        ? stored.status()
        : null;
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
