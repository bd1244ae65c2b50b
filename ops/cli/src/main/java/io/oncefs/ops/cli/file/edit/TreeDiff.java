package io.oncefs.ops.cli.file.edit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.PathFailures;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares two trees of the cluster. It keeps one page of each directory on the current path in
 * memory.
 */
final class TreeDiff {
  /** The order of the masters' listings. */
  private static final Comparator<String> NAME_ORDER =
      Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned);

  enum Kind {
    ADDED,
    DELETED,
    MODIFIED,
    PERMISSIONS
  }

  /** One difference, with the path that it has or would have in the later tree. */
  record Change(Kind kind, boolean directory, String path) {}

  private final OnceFs fs;
  private final PathFailures failures;
  private final Consumer<Change> changes;

  /**
   * Creates a comparison.
   *
   * @param failures receives the paths that cannot be compared
   */
  TreeDiff(OnceFs fs, PathFailures failures, Consumer<Change> changes) {
    this.fs = fs;
    this.failures = failures;
    this.changes = changes;
  }

  void compare(FileInfo before, FileInfo after) throws OnceFsException {
    Map<String, FilePermissions> permissions = new HashMap<>();
    for (FileInfo each : List.of(before, after)) {
      permissions.put(each.path(), fs.originalPermissions(each.path()));
    }
    compare(before, after, permissions);
  }

  private void compare(FileInfo before, FileInfo after, Map<String, FilePermissions> permissions) {
    if (before.directory() != after.directory()) {
      changes.accept(new Change(Kind.DELETED, before.directory(), after.path()));
      changes.accept(new Change(Kind.ADDED, after.directory(), after.path()));
      return;
    }
    if (!Objects.equals(permissions.get(before.path()), permissions.get(after.path()))) {
      changes.accept(new Change(Kind.PERMISSIONS, after.directory(), after.path()));
    }
    failures.attempt(
        List.of(before.path(), after.path()),
        () -> {
          if (after.directory()) {
            compareEntries(before, after);
          } else if (!fs.sameContent(before.path(), after.path())) {
            changes.accept(new Change(Kind.MODIFIED, false, after.path()));
          }
        });
  }

  private void compareEntries(FileInfo before, FileInfo after) throws OnceFsException {
    Listing left = new Listing(before);
    Listing right = new Listing(after);
    while (true) {
      Optional<String> limit =
          Stream.of(left.fill(), right.fill()).flatMap(Optional::stream).min(NAME_ORDER);
      if (limit.isEmpty()) {
        return;
      }
      comparePage(left.takeThrough(limit.get()), right.takeThrough(limit.get()), after.path());
    }
  }

  private void comparePage(
      Map<String, FileInfo> before, Map<String, FileInfo> after, String directory)
      throws OnceFsException {
    Set<String> names = new TreeSet<>(NAME_ORDER);
    names.addAll(before.keySet());
    names.addAll(after.keySet());
    Map<String, FilePermissions> permissions =
        fs.permissionsOf(
            Stream.concat(before.values().stream(), after.values().stream())
                .filter(each -> before.containsKey(each.name()) && after.containsKey(each.name()))
                .map(FileInfo::path)
                .toList());
    for (String name : names) {
      FileInfo old = before.get(name);
      FileInfo now = after.get(name);
      if (old != null && now != null) {
        compare(old, now, permissions);
      } else if (old != null) {
        changes.accept(
            new Change(Kind.DELETED, old.directory(), ClusterPath.child(directory, name)));
      } else if (now != null) {
        changes.accept(new Change(Kind.ADDED, now.directory(), now.path()));
      }
    }
  }

  /** The entries of a directory that are not compared yet. */
  private final class Listing {
    private final FileInfo directory;
    private final Deque<FileInfo> page = new ArrayDeque<>();
    private String last = "";
    private boolean ended;

    Listing(FileInfo directory) {
      this.directory = directory;
    }

    /** Fetches the next page if this one is used up. Returns its last name; nothing at the end. */
    Optional<String> fill() throws OnceFsException {
      if (page.isEmpty() && !ended) {
        page.addAll(fs.list(directory.path(), last, Limits.PAGE_MAX));
        ended = page.isEmpty();
        if (!ended) {
          last = page.getLast().name();
        }
      }
      return ended ? Optional.empty() : Optional.of(last);
    }

    Map<String, FileInfo> takeThrough(String name) {
      Map<String, FileInfo> taken = new HashMap<>();
      while (!page.isEmpty() && NAME_ORDER.compare(page.getFirst().name(), name) <= 0) {
        FileInfo each = page.removeFirst();
        // A snapshot leaves out the snapshots in its tree, so they are not additions.
        if (directory.inSnapshot() || !each.inSnapshot()) {
          taken.put(each.name(), each);
        }
      }
      return taken;
    }
  }
}
