package io.oncefs.ops.sim.edit;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageCounts;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetPermission;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Follows the owners and modes of the modelled files through the masters' log, and predicts which
 * changes of a user are denied. The rules are those of ops/docs/reference/permissions.md. No user
 * is in a group, or owns a directory.
 */
final class AccessModel {
  static final List<String> USERS = List.of("alice", "bob");
  static final int OPEN_DIRECTORY = 0b111_111_111;
  static final int STICKY = 0b1_000_000_000;

  private static final int READ = 0b100;
  private static final int WRITE = 0b010;
  private static final int TRAVERSE = 0b001;
  private static final int OTHERS = 0b111;
  private static final String STRANGER = "stranger";
  private static final int NEW_FILE = 0b110_100_100;
  private static final Entry NEW_DIRECTORY = new Entry("", 0b111_101_101);

  private final NavigableMap<String, Entry> entries = new TreeMap<>();
  private final FileSystemModel model;
  private final SimCluster cluster;
  private final CoverageCounts coverage;

  /** Whether the masters narrow copies, which they do from feature level 12 on. */
  private boolean narrows;

  /**
   * @param owner empty for the administrator
   */
  private record Entry(String owner, int mode) {
    boolean allows(String user, int bits) {
      return ((owner.equals(user) ? mode >> 6 : mode) & bits) == bits;
    }

    Entry closedIf(boolean closed) {
      return closed ? new Entry(owner, mode & ~OTHERS) : this;
    }
  }

  AccessModel(FileSystemModel model, SimCluster cluster) {
    this.model = model;
    this.cluster = cluster;
    this.coverage = cluster.coverage().counts();
  }

  void logged(Command command, Outcome outcome) {
    narrows =
        narrows
            || (command instanceof Command.RaiseFeatureLevel raise
                    ? raise.level()
                    : cluster.read(Counters::level))
                .includes(FeatureLevel.V12);
    if (command instanceof Command.DeleteEmptied) {
      entries.keySet().removeAll(model.takeEmptiedPaths());
    }
    Command.Change logged =
        command instanceof Command.PublishFile publish
            ? new Command.Change(publish.put(), publish.user())
            : command instanceof Command.Change change ? change : null;
    if (logged == null
        || outcome.repeated()
        || (logged.user() != null && !USERS.contains(logged.user().name()))) {
      return;
    }
    User user = logged.user();
    boolean applied =
        outcome.result() instanceof Result.Entry || outcome.result() instanceof Result.Deleted;
    if (user != null
        && outcome.result() instanceof Result.Refused refused
        && refused.code() == MasterReply.Failed.Code.PERMISSION_DENIED) {
      coverage.hit(CoverageProbe.USER_DENIED);
      model.require(!allows(user.name(), logged.change()), logged, "was denied despite", entries);
    } else if (user != null && applied) {
      model.require(allows(user.name(), logged.change()), logged, "was allowed despite", entries);
      if (logged.change() instanceof FileChange change && !owns(user.name(), change.path())) {
        coverage.hit(CoverageProbe.USER_ALLOWED);
      }
    }
    if (applied) {
      apply(user == null ? "" : user.name(), logged.change());
    }
  }

  private boolean allows(String user, MasterRequest.Change change) {
    if (change instanceof MasterRequest.Rename rename) {
      return mayRemove(user, rename.from())
          && mayCreate(user, rename.to())
          && (!rename.replace() || mayRemove(user, rename.to()));
    }
    String path = ((FileChange) change).path();
    return switch (change) {
      case CreateWithAttributes _ -> mayCreate(user, path);
      case PutFile put -> mayCreate(user, path) && (!put.overwrite() || mayRemove(user, path));
      case Clone clone -> has(user, clone.source(), READ) && mayCreate(user, path);
      case Concat concat ->
          has(user, path, WRITE)
              && concat.sources().stream()
                  .allMatch(each -> has(user, each, READ) && mayRemove(user, each));
      case DeleteIf _ -> mayRemove(user, path);
      case ReplaceIf replace -> mayRemove(user, replace.source()) && mayRemove(user, path);
      case SetPermission set ->
          owns(user, path) && (set.owner().isEmpty() || set.owner().equals(user));
      case SetRetention _, DeleteSnapshot _ -> owns(user, path);
      case CreateSnapshot _, SetQuota _ -> false;
      default -> has(user, path, WRITE);
    };
  }

  /** Whether a user can reach a path, and has these bits on it if it exists. */
  private boolean has(String user, String path, int bits) {
    Entry entry = entries.get(path);
    return path.isEmpty()
        || (has(user, parent(path), TRAVERSE) && (entry == null || entry.allows(user, bits)));
  }

  private boolean owns(String user, String path) {
    Entry entry = entries.get(path);
    return has(user, path, 0) && (entry == null || entry.owner().equals(user));
  }

  private boolean mayCreate(String user, String path) {
    return has(user, path, 0) && (entries.containsKey(path) || has(user, parent(path), WRITE));
  }

  private boolean mayRemove(String user, String path) {
    return has(user, path, 0)
        && (!entries.containsKey(path)
            || (has(user, parent(path), WRITE)
                && ((at(parent(path)).mode() & STICKY) == 0 || owns(user, path))));
  }

  /** Whether a copy must be closed, because other users can reach it but not its source. */
  private boolean leavesGuard(String source, String copy) {
    return narrows && !has(STRANGER, source, 0) && has(STRANGER, copy, 0);
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  private Entry at(String path) {
    return Objects.requireNonNull(entries.get(path), path);
  }

  /**
   * @param user empty for the administrator
   */
  private void apply(String user, MasterRequest.Change change) {
    if (change instanceof MasterRequest.MakeDirectory make
        && FileSystemModel.isModelled(make.path())) {
      for (String each = make.path(); !each.isEmpty(); each = parent(each)) {
        entries.putIfAbsent(each, NEW_DIRECTORY);
      }
    } else if (change instanceof MasterRequest.Rename rename
        && entries.containsKey(rename.from())) {
      entries.put(rename.to(), entries.remove(rename.from()));
    } else if (change instanceof FileChange onPath && FileSystemModel.isModelled(onPath.path())) {
      apply(user, onPath, onPath.path());
    }
  }

  private void apply(String user, FileChange change, String path) {
    Entry before = entries.get(path);
    if (change instanceof CreateWithAttributes || (change instanceof PutFile && before == null)) {
      entries.put(path, new Entry(user, NEW_FILE));
    } else if (change instanceof PutFile) {
      entries.put(path, new Entry(user.isEmpty() ? at(path).owner() : user, at(path).mode()));
    } else if (change instanceof Clone clone) {
      entries.put(
          path,
          new Entry(user, at(clone.source()).mode()).closedIf(leavesGuard(clone.source(), path)));
    } else if (change instanceof Concat concat) {
      boolean makesCopy =
          narrows
              && model.lastConcatFilledEmptyFile
              && !concat.finish()
              && (user.isEmpty() || owns(user, path));
      boolean hasSecret =
          concat.sources().stream()
              .anyMatch(each -> !at(each).allows(STRANGER, READ) || leavesGuard(each, path));
      entries.put(path, at(path).closedIf(makesCopy && hasSecret));
      concat.sources().forEach(entries::remove);
    } else if (change instanceof DeleteIf || change instanceof DeleteSnapshot) {
      TreeModel.remove(entries, path);
    } else if (change instanceof ReplaceIf replace) {
      entries.put(path, entries.remove(replace.source()));
    } else if (change instanceof SetPermission set) {
      entries.put(
          path, new Entry(set.owner().isEmpty() ? at(path).owner() : set.owner(), set.mode()));
    } else if (change instanceof CreateSnapshot snapshot) {
      TreeModel.remove(new TreeMap<>(entries), snapshot.source())
          .forEach((below, entry) -> entries.put(path + below, entry));
      entries.put(path, at(path).closedIf(leavesGuard(snapshot.source(), path)));
    }
  }
}
