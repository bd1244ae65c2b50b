package io.oncefs.master.core.transactions;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.log.codec.SecurityRowCodecs;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.AbortTransaction;
import io.oncefs.protocol.TransactionChange.AddTransactionParts;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionChange.PrepareTransaction;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says who owns a transaction, and who owns a transaction name.
 *
 * <p>A name of the form {@code @alice/job} belongs to alice. Any other name belongs to the first
 * user who begins a transaction with it. A transaction's id comes from the same counter as a
 * file's, so its owner is a row of the table of permissions.
 */
public final class TransactionOwners {
  private static final TableSpec<String, Permission> NAMES =
      new TableSpec<>("transaction-name-owners", KeyCodecs.text(), SecurityRowCodecs.PERMISSION);

  private static final int PRIVATE = 0b110_000_000;

  private final RowSource rows;

  public TransactionOwners(RowSource rows) {
    this.rows = rows;
  }

  /** Whether the name belongs to the user, or has no owner yet. */
  public boolean mayUse(User user, String name) {
    String owner = ownerOf(name);
    return user.superuser() || owner == null || owner.equals(user.name());
  }

  /** Whether the user began the transaction, or owns the name of one that no user began. */
  public boolean owns(User user, TransactionStatus transaction) {
    Permission stored = rows.rows(NamespaceTables.PERMISSIONS).get(new FileId(transaction.id()));
    return user.superuser()
        || user.name().equals(stored != null ? stored.owner() : ownerOf(transaction.name()));
  }

  private @Nullable String ownerOf(String name) {
    if (name.startsWith("@") && name.contains("/")) {
      return name.substring(1, name.indexOf('/'));
    }
    Permission claim = name.isEmpty() ? null : rows.rows(NAMES).get(name);
    return claim == null ? null : claim.owner();
  }

  /** Returns the user who has claimed a name; empty if none has. */
  String claimant(String name) {
    Permission claim = rows.rows(NAMES).get(name);
    return claim == null ? "" : claim.owner();
  }

  /**
   * Gives a name the owner that it has on the source of a mirror, unless another user has committed
   * with it here.
   */
  static void claim(TableSource tables, NamedCommit commit, boolean isNew) {
    if (!commit.owner().isEmpty() && (isNew || tables.table(NAMES).get(commit.name()) == null)) {
      tables.table(NAMES).put(commit.name(), new Permission(commit.owner(), "", PRIVATE));
    }
  }

  /** Returns the reason why the user may not take a step; null if it may. */
  @Nullable Refused refusal(TransactionChange step, User user) {
    AccessCheck check = new AccessCheck(rows, user);
    if (step instanceof BeginTransaction begin) {
      return check.require(mayUse(user, begin.name()), notOwnName(user)).refusal();
    }
    TransactionRow row = new TransactionIndex(rows).row(idOf(step));
    if (row == null) {
      return null;
    }
    check.require(owns(user, row.status()), "does not own transaction " + row.id());
    if (step instanceof AddTransactionParts add) {
      add.parts().forEach(each -> check.accessAny(each.target(), Permission.WRITE));
    } else if (!(step instanceof AbortTransaction) && !row.state().isDecided()) {
      row.status().parts().forEach(each -> check.accessAny(each.target(), Permission.WRITE));
    }
    return check.refusal();
  }

  /**
   * Returns the reason why the user may not commit a small transaction to these files; null if it
   * may.
   */
  @Nullable Refused refusalToCommit(
      User user, TransactionStatus transaction, List<FileId> targets) {
    AccessCheck check = new AccessCheck(rows, user);
    check.require(owns(user, transaction), "does not own transaction " + transaction.id());
    targets.forEach(each -> check.accessAny(each, Permission.WRITE));
    return check.refusal();
  }

  boolean mayBeginAndCommit(User user, String name, List<RoundMember.Range> parts) {
    AccessCheck check = new AccessCheck(rows, user);
    parts.forEach(each -> check.accessAny(each.target(), Permission.WRITE));
    return mayUse(user, name) && check.refusal() == null;
  }

  /** Returns the part of the refusal message that follows the user's name. */
  public static String notOwnName(User user) {
    return "does not own this transaction name; choose one that starts with @" + user.name() + "/";
  }

  private static long idOf(TransactionChange step) {
    if (step instanceof AddTransactionParts add) {
      return add.transaction();
    } else if (step instanceof PrepareTransaction prepare) {
      return prepare.transaction();
    }
    return step instanceof CommitTransaction commit
        ? commit.transaction()
        : ((AbortTransaction) step).transaction();
  }

  /**
   * Gives the user what a step has created: ids from {@code first} up to {@code end}, and a name.
   */
  void assign(TableSource tables, TransactionChange step, User user, long first, long end) {
    Permission own = new Permission(user.name(), "", PRIVATE);
    // A commit takes ids only for the copies of a snapshot, which keep their own permissions.
    boolean creates = step instanceof BeginTransaction || step instanceof AddTransactionParts;
    for (long id = first; creates && id < end; id++) {
      tables.table(NamespaceTables.PERMISSIONS).put(new FileId(id), own);
    }
    if (step instanceof BeginTransaction begin
        && !begin.name().isEmpty()
        && ownerOf(begin.name()) == null) {
      tables.table(NAMES).put(begin.name(), own);
    }
  }
}
