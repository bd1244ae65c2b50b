package io.oncefs.master.service;

import io.oncefs.common.FileId;
import io.oncefs.common.Printable;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.operations.SourceKeys;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.User;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.Entropy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the leader's part in keeping files encrypted. It refuses an old client's policy that would
 * remove a key, and logs every change that has removed one.
 *
 * <p>From feature level 10 on, a copy gets its key in the log entry that makes it. At level 9,
 * masters of version 0.3.0 may apply the same entries, so this class sets the copy's policy with a
 * second entry, before the client gets its answer.
 */
final class KeyProtection {
  private static final Logger LOG = LoggerFactory.getLogger(KeyProtection.class);

  private static final int RECENT_COPIES_MAX = 10_000;
  private static final Policy REPLICATED = new Policy(Tier.REPLICATED, 0);

  private final Proposer proposer;
  private final TableViews views;
  private final Entropy entropy;

  /** The policies that this master has given to copies at level 9, the oldest first. */
  private final Map<FileId, Policy> recentCopies = new LinkedHashMap<>();

  KeyProtection(Proposer proposer, TableViews views, Entropy entropy) {
    this.proposer = proposer;
    this.views = views;
    this.entropy = entropy;
  }

  /** Proposes a client's command, and then does what its result requires. */
  void propose(Command command, Consumer<ProposalResult> answer) {
    if (!(command instanceof Command.Change logged) || !proposer.isLeader()) {
      proposer.propose(command, answer);
      return;
    }
    MasterRequest.Change change = logged.change();
    Policy source =
        SourceKeys.copies(change)
            ? views
                .read(
                    rows ->
                        Optional.ofNullable(
                            needsSecondEntry(rows)
                                    && new SourceKeys(rows).mayPassOn(change, logged.user())
                                ? new SourceKeys(rows).of(change, logged.user())
                                : null))
                .orElse(null)
            : null;
    proposer.propose(
        command,
        outcome -> {
          Runnable done = () -> answer.accept(outcome);
          if (!(outcome instanceof ProposalResult.Applied applied
              && applied.result() instanceof Result.Entry entry)) {
            done.run();
          } else if (!entry.lostKey().isEmpty()) {
            announce(logged, entry);
            done.run();
          } else if (applied.repeated()) {
            // The result may be that of another change, so it proves no permission for this one.
            done.run();
          } else if (source != null) {
            keepKey(entry.status().file(), source, done);
          } else if (change instanceof MasterRequest.Rename
              || change instanceof FileChange.ReplaceIf) {
            preferKeyOfPlace(entry.status(), done);
          } else {
            done.run();
          }
        });
  }

  /**
   * Says why a policy must not be logged, or returns null. Version 0.2.0 knows no keys, and would
   * have encrypted chunks uploaded in clear text. Only later versions can ask for compression.
   */
  @Nullable String problemWith(FileChange.SetPolicy change, @Nullable User user) {
    Policy policy = change.policy();
    if (change.mayRemoveKey()
        || (policy != null && !policy.isPlain())
        || (user != null && !user.superuser())
        || !proposer.isLeader()) {
      return null;
    }
    String key = views.read(rows -> keyRemovedInTier(rows, change));
    return key.isEmpty()
        ? null
        : "the path is encrypted with the key "
            + key
            + ", and this policy would store it in a tier without encryption; use version 0.4.0 or"
            + " later, and give --key or --no-key";
  }

  private static String keyRemovedInTier(RowSource rows, FileChange.SetPolicy change) {
    FileTree tree = new FileTree(rows);
    PropertyIndex properties = new PropertyIndex(rows);
    FileRow row = tree.walk(new FilePath(change.path())).found();
    Policy before = row == null ? null : properties.encryptingPolicy(row);
    if (row == null || before == null) {
      return "";
    }
    FileId parent = row.parent();
    Policy after =
        change.policy() != null || parent == null
            ? change.policy()
            : properties.originalPolicy(tree.existing(parent));
    return after != null && after.key().isEmpty() && !after.tier().equals(Tier.REPLICATED)
        ? before.key()
        : "";
  }

  private static void announce(Command.Change command, Result.Entry entry) {
    User user = command.user();
    LOG.warn(
        "{} is no longer encrypted with the key {}, because {} has {}",
        Printable.of(entry.status().path()),
        entry.lostKey(),
        user == null ? "a client" : Printable.of(user.name()),
        command.change() instanceof FileChange.SetPolicy
            ? "changed its policy"
            : command.change() instanceof FileChange.Concat
                ? "moved encrypted bytes into it"
                : "moved it");
  }

  private static boolean needsSecondEntry(RowSource rows) {
    return Counters.level(rows) == FeatureLevel.V9 && new TierIndex(rows).hasTiers();
  }

  private void keepKey(FileId copy, Policy source, Runnable done) {
    Optional<FileChange.SetPolicy> needed =
        views.read(
            rows -> {
              FileTree tree = new FileTree(rows);
              String path = tree.pathOf(copy);
              return path == null
                  ? Optional.empty()
                  : Optional.ofNullable(new SourceKeys(rows).neededBy(tree.existing(copy), source))
                      .map(policy -> setPolicy(path, policy));
            });
    needed.map(FileChange.SetPolicy::policy).ifPresent(policy -> recentCopies.put(copy, policy));
    if (recentCopies.size() > RECENT_COPIES_MAX) {
      recentCopies.remove(recentCopies.keySet().iterator().next());
    }
    needed.ifPresentOrElse(change -> proposePolicy(change, done), done);
  }

  /** A copy stays replicated if its source's key or tier can no longer be used. */
  private void proposePolicy(FileChange.SetPolicy change, Runnable done) {
    proposer.propose(
        new Command.Change(change),
        outcome -> {
          Result result =
              outcome instanceof ProposalResult.Applied applied ? applied.result() : null;
          if (result instanceof Result.Refused refused
              && refused.code() == MasterReply.Failed.Code.INVALID
              && !REPLICATED.equals(change.policy())) {
            proposePolicy(setPolicy(change.path(), REPLICATED), done);
            return;
          } else if (!(result instanceof Result.Entry)) {
            LOG.warn(
                "the copy {} may lack its key; check its policy, and run `oncefs feature-level"
                    + " raise`",
                Printable.of(change.path()));
          }
          done.run();
        });
  }

  /** The gateway makes a copy outside its bucket, whose own key must apply after the move. */
  private void preferKeyOfPlace(FileStatus moved, Runnable done) {
    Policy given = recentCopies.remove(moved.file());
    if (given != null && views.read(rows -> hidesKeyOfPlace(rows, moved, given))) {
      proposePolicy(setPolicy(moved.path(), null), done);
    } else {
      done.run();
    }
  }

  private static boolean hidesKeyOfPlace(RowSource rows, FileStatus moved, Policy given) {
    FileTree tree = new FileTree(rows);
    return moved.path().equals(tree.pathOf(moved.file()))
        && given.equals(rows.rows(NamespaceTables.POLICIES).get(moved.file()))
        && new PropertyIndex(rows)
                .encryptingPolicy(
                    tree.existing(Objects.requireNonNull(tree.existing(moved.file()).parent())))
            != null;
  }

  private FileChange.SetPolicy setPolicy(String path, @Nullable Policy policy) {
    return new FileChange.SetPolicy(new RequestId(entropy.nextId(), 1), path, policy);
  }
}
