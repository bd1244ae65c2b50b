package io.oncefs.ops.sim.tier;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks after each change of any workload that an entry loses its key only by a move or a policy
 * whose result says so, and that a copy of an entry with a key has one too. A concat must pass its
 * key on only to an empty file; for another, its result must announce the loss.
 */
final class KeyLossObserver {
  private final SimCluster cluster;
  private final ActorWorkload.Run run;

  /** The entries outside snapshots that had a key when they last had a path. */
  private final Set<FileId> withKey = new HashSet<>();

  /** The paths that had a key after the previous change. */
  private final Set<String> pathsWithKey = new HashSet<>();

  /** The files that are known to have no bytes and no policy of their own. */
  private final Set<FileId> blank = new HashSet<>();

  private long restore;

  KeyLossObserver(SimCluster cluster, ActorWorkload.Run run) {
    this.cluster = cluster;
    this.run = run;
  }

  void logged(Command command, Outcome outcome) {
    if (command instanceof Command.OpenTail open) {
      blank.remove(open.file());
    } else if (outcome.result() instanceof Result.Transaction step) {
      step.status().parts().forEach(each -> blank.remove(each.target()));
    }
    if (command instanceof Command.Change logged && !outcome.repeated()) {
      if (logged.change() instanceof MirrorChange) {
        // The source of a mirror announces its own changes.
        forget();
      } else if (outcome.result() instanceof Result.Entry entry) {
        cluster.read(rows -> problems(rows, logged, entry)).forEach(run::anomaly);
      }
    } else if (command instanceof Command.PublishFile publish) {
      logged(new Command.Change(publish.put()), outcome);
    }
  }

  private void forget() {
    blank.clear();
    withKey.clear();
    pathsWithKey.clear();
  }

  private List<String> problems(RowSource rows, Command.Change logged, Result.Entry result) {
    MasterRequest.Change change = logged.change();
    long latestRestore = Counters.read(rows, Counters.Counter.RESTORED_ATTEMPTS_TO);
    if (latestRestore != restore) {
      restore = latestRestore;
      forget();
    }
    List<String> sources =
        change instanceof FileChange.Clone clone
            ? List.of(clone.source())
            : change instanceof FileChange.Concat concat ? concat.sources() : List.of();
    if (sources.stream().anyMatch(pathsWithKey::contains)) {
      FileId target = result.status().file();
      boolean keepsOwnPolicy =
          change instanceof FileChange.Concat
              && !result.lostKey().isEmpty()
              && !(blank.contains(target) && isOwn(rows, target, logged.user()));
      run.checks().completeUnless(keepsOwnPolicy, Excuse.CONCAT_INTO_OTHER_FILE);
      if (!keepsOwnPolicy) {
        withKey.add(target);
      }
    }
    blank.clear();
    pathsWithKey.clear();
    List<String> lost = new ArrayList<>();
    visit(rows, new FileTree(rows).existing(FileRow.ROOT), "", false, lost);
    boolean announced =
        !result.lostKey().isEmpty()
            && sources.isEmpty()
            && !(change instanceof MasterRequest.Undelete);
    return lost.isEmpty() || announced
        ? List.of()
        : List.of(change + " has taken the key from " + lost + " unannounced");
  }

  private static boolean isOwn(RowSource rows, FileId file, @Nullable User user) {
    Permission permission = rows.rows(NamespaceTables.PERMISSIONS).get(file);
    return user == null || user.superuser() || (permission != null && permission.isOwnedBy(user));
  }

  private void visit(
      RowSource rows, FileRow row, String path, boolean inherited, List<String> lost) {
    if (row.isInSnapshot()) {
      return;
    }
    Policy own = rows.rows(NamespaceTables.POLICIES).get(row.id());
    if (own == null && row.sealedLength() == 0 && !row.openTail()) {
      blank.add(row.id());
    }
    boolean hasKey = own == null ? inherited : !own.key().isEmpty();
    if (hasKey) {
      withKey.add(row.id());
      pathsWithKey.add(path);
    } else if (withKey.remove(row.id())) {
      lost.add(path);
    }
    if (row.directory()) {
      for (FileRow each : new FileTree(rows).children(row.id(), "", Integer.MAX_VALUE)) {
        visit(rows, each, path + "/" + each.name(), hasKey, lost);
      }
    }
  }
}
