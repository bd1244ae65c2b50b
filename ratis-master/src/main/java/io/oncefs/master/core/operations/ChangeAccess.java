package io.oncefs.master.core.operations;

import static io.oncefs.protocol.security.Permission.READ;
import static io.oncefs.protocol.security.Permission.WRITE;

import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.Trash;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TokenRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetAttributes;
import io.oncefs.protocol.FileChange.SetModified;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetReplication;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.MasterRequest.CreateFile;
import io.oncefs.protocol.MasterRequest.Delete;
import io.oncefs.protocol.MasterRequest.Expunge;
import io.oncefs.protocol.MasterRequest.MakeDirectory;
import io.oncefs.protocol.MasterRequest.Rename;
import io.oncefs.protocol.MasterRequest.Touch;
import io.oncefs.protocol.MasterRequest.Undelete;
import io.oncefs.protocol.SecurityChange.IssueToken;
import io.oncefs.protocol.SecurityChange.RenewToken;
import io.oncefs.protocol.SecurityChange.RevokeToken;
import io.oncefs.protocol.SecurityChange.RotateKey;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.User;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The permissions that each kind of change needs. They are checked when the change is applied, so
 * no other change can come between. A change without a rule is refused.
 */
final class ChangeAccess {
  /** The longest that a user who is not an administrator can keep a token valid. */
  private static final long OWN_TOKEN_MILLIS_MAX = 30 * 86_400_000L;

  private interface Rule<C> {
    void check(C change, AccessCheck check, Namespace namespace);
  }

  private static final Map<Class<?>, Rule<Change>> RULES = new HashMap<>();

  static {
    simple(CreateFile.class, (c, check) -> check.create(c.path()));
    simple(CreateWithAttributes.class, (c, check) -> check.create(c.path()));
    simple(FileChange.CreateWithMode.class, (c, check) -> check.create(c.path()));
    simple(PutFile.class, ChangeAccess::put);
    simple(MakeDirectory.class, (c, check) -> check.create(c.path()));
    simple(Rename.class, ChangeAccess::rename);
    simple(ReplaceIf.class, (c, check) -> check.remove(c.source()).remove(c.path()));
    simple(Delete.class, (c, check) -> check.delete(c.path(), c.recursive()));
    simple(DeleteIf.class, (c, check) -> check.delete(c.path(), c.recursive()));
    rule(Undelete.class, (c, check, namespace) -> undelete(c, check, namespace.tables()::table));
    rule(Expunge.class, ChangeAccess::expunge);
    simple(Touch.class, (c, check) -> check.access(c.path(), WRITE));
    simple(Truncate.class, (c, check) -> check.access(c.path(), WRITE));
    simple(Trim.class, (c, check) -> check.access(c.path(), WRITE));
    simple(SetModified.class, (c, check) -> check.access(c.path(), WRITE));
    simple(SetReplication.class, (c, check) -> check.access(c.path(), WRITE));
    simple(SetAttributes.class, ChangeAccess::setAttributes);
    simple(FileChange.UpdateAttributes.class, ChangeAccess::setAttributes);
    simple(Concat.class, ChangeAccess::concat);
    simple(Clone.class, ChangeAccess::cloneFile);
    simple(CreateSnapshot.class, (c, check) -> check.own(c.source()).create(c.path()));
    simple(DeleteSnapshot.class, (c, check) -> check.own(c.path()).remove(c.path()));
    rule(SetRetention.class, ChangeAccess::setRetention);
    simple(
        FileChange.ChangeLock.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(SetQuota.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(
        FileChange.SetPolicy.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(FileChange.SetFeed.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(
        TierChange.ConfirmRestore.class,
        (c, check) -> check.require(false, "is not an administrator"));
    simple(TierChange.SetTier.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(
        TierChange.RemoveTier.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(
        TierChange.ChangeKey.class, (c, check) -> check.require(false, "is not an administrator"));
    simple(FileChange.SetPermission.class, ChangeAccess::setPermission);
    simple(IssueToken.class, ChangeAccess::issueToken);
    rule(RenewToken.class, (c, check, namespace) -> ownsToken(c.id(), check, namespace));
    rule(RevokeToken.class, (c, check, namespace) -> ownsToken(c.id(), check, namespace));
    simple(RotateKey.class, (c, check) -> check.require(false, "is not an administrator"));
  }

  private ChangeAccess() {}

  private static <C extends Change> void rule(Class<C> type, Rule<C> rule) {
    RULES.put(type, (change, check, namespace) -> rule.check(type.cast(change), check, namespace));
  }

  private static <C extends Change> void simple(Class<C> type, BiConsumer<C, AccessCheck> rule) {
    rule(type, (change, check, namespace) -> rule.accept(change, check));
  }

  static Set<Class<?>> types() {
    return RULES.keySet();
  }

  /** Returns the reason why the user may not make a valid change; null if it may. */
  static @Nullable Refused refusal(Change change, User user, Namespace namespace) {
    AccessCheck check = new AccessCheck(namespace.tables()::table, user);
    // This applies to administrators too, because a leaked token must end with its expiry or
    // revocation.
    check.require(
        !(change instanceof IssueToken && user.byToken()), "needs a certificate to issue a token");
    if (user.superuser()) {
      return check.refusal();
    }
    Rule<Change> rule = RULES.get(change.getClass());
    if (rule == null) {
      check.require(false, "is not an administrator");
    } else {
      rule.check(change, check, namespace);
    }
    return check.refusal();
  }

  private static void cloneFile(Clone change, AccessCheck check) {
    check.access(change.source(), READ).create(change.path());
  }

  private static void rename(Rename change, AccessCheck check) {
    check.remove(change.from()).create(change.to());
    if (change.replace()) {
      check.remove(change.to());
    }
  }

  static AccessCheck put(PutFile change, AccessCheck check) {
    check.create(change.path());
    return change.overwrite() ? check.remove(change.path()) : check;
  }

  private static void concat(Concat change, AccessCheck check) {
    check.access(change.path(), WRITE);
    change.sources().forEach(source -> check.access(source, READ).remove(source));
  }

  private static void setAttributes(FileChange change, AccessCheck check) {
    FileRow found = check.access(change.path(), WRITE).traverse(change.path());
    if (found != null && check.index().of(found).isSticky()) {
      check.own(change.path());
    }
  }

  private static void undelete(Undelete change, AccessCheck check, RowSource rows) {
    check.create(change.to());
    Trash.Deletion latest = TrashOperations.UndeleteEntry.find(change.path(), check.user(), rows);
    if (latest != null) {
      controls(latest.key().number(), check);
    }
  }

  private static void expunge(Expunge change, AccessCheck check, Namespace namespace) {
    for (long each : change.deletions()) {
      controls(each, check);
      TrashRow deletion = namespace.tables().table(NamespaceTables.TRASH).get(each);
      if (deletion != null && isV4(namespace)) {
        check.deleteContents(namespace.tree().existing(deletion.file()), deletion.path());
      }
    }
  }

  /** An administrator's retention on a directory also governs other users' files in it. */
  private static void setRetention(SetRetention change, AccessCheck check, Namespace namespace) {
    FileRow found = check.own(change.path()).traverse(change.path());
    check.require(
        found == null
            || !found.directory()
            || !isV4(namespace)
            || !namespace.properties().hasAdministratorsRetention(found.id()),
        "may not change the retention that an administrator set on " + change.path());
  }

  private static boolean isV4(Namespace namespace) {
    return Counters.level(namespace.tables()::table).includes(FeatureLevel.V4);
  }

  private static void controls(long deletion, AccessCheck check) {
    FileRow top = check.index().deleted(deletion);
    check.require(
        top == null || check.index().controlsDeleted(check.user(), top),
        "neither owns this entry of the trash nor could have deleted it");
  }

  private static void setPermission(FileChange.SetPermission change, AccessCheck check) {
    User user = check.user();
    check
        .own(change.path())
        .require(
            change.owner().isEmpty() || change.owner().equals(user.name()),
            "is not an administrator, who alone can change an owner")
        .require(
            change.group().isEmpty() || user.groups().contains(change.group()),
            "is not in the group " + change.group());
  }

  private static void issueToken(IssueToken change, AccessCheck check) {
    User user = check.user();
    check
        .require(
            change.user().equals(user.name())
                && user.groups().containsAll(change.groups())
                && !change.admin(),
            "can issue tokens only for itself and its own groups")
        .require(
            change.maxLifetimeMillis() <= OWN_TOKEN_MILLIS_MAX,
            "can issue tokens for at most 30 days");
  }

  private static void ownsToken(String id, AccessCheck check, Namespace namespace) {
    TokenRow row = namespace.tables().table(TokenTables.TOKENS).get(id);
    check.require(
        row == null || (row.token().user().equals(check.user().name()) && !row.token().admin()),
        "does not own token " + id);
  }
}
