package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.feed.FeedEvent.Kind;
import io.oncefs.protocol.security.Permission;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives the events of a change by comparing the paths that it names before and after it. */
final class ChangeEvents {
  /** What a kind of change alters in an entry that it does not create, move or delete. */
  enum Alters {
    /** Its bytes, or whether it is finished. The events follow from its row. */
    CONTENT,
    PROPERTIES,
    PERMISSIONS,
    /** Nothing that a watcher can see. */
    NOTHING
  }

  private final Change change;
  private final Alters alters;
  private final OperationContext context;
  private final EventRecorder recorder;
  private final List<PathWalk> before;
  private final @Nullable Permission permissionBefore;

  /** Looks up the paths. Call it before the change is applied. */
  ChangeEvents(
      Change change,
      Alters alters,
      List<String> paths,
      OperationContext context,
      EventRecorder recorder) {
    this.change = change;
    this.alters = alters;
    this.context = context;
    this.recorder = recorder;
    this.before = paths.stream().distinct().map(context::walk).toList();
    this.permissionBefore =
        alters == Alters.PERMISSIONS
            ? new PermissionIndex(context.namespace().tables()::table).of(before.get(0).deepest())
            : null;
  }

  /**
   * Records the events of the applied change. Deletions come first, so that no event names a path
   * that is taken.
   */
  void record() {
    Map<FileId, FileRow> rowsBefore = new LinkedHashMap<>();
    before.stream()
        .map(PathWalk::found)
        .filter(Objects::nonNull)
        .forEach(each -> rowsBefore.put(each.id(), each));
    FileTree tree = context.namespace().tree();
    for (FileRow each : rowsBefore.values()) {
      if (tree.pathOf(each.id()) == null) {
        recorder.addedOrDeleted(Kind.DELETE, each);
      }
    }
    for (PathWalk earlier : before) {
      FileRow row = tree.walk(earlier.path()).found();
      if (row == null) {
        continue;
      }
      FileRow old = rowsBefore.get(row.id());
      if (old == null) {
        added(row, earlier);
      } else if (old.equals(earlier.found())) {
        stayed(old, row);
      } else {
        recorder.moved(old, row);
      }
    }
  }

  private void added(FileRow row, PathWalk earlier) {
    if (change instanceof MasterRequest.Undelete || change instanceof FileChange.CreateSnapshot) {
      recorder.moved(null, row);
      return;
    }
    List<FileRow> lineage = context.namespace().tree().lineage(row);
    for (int above = earlier.path().names().size() - earlier.depth() - 1; above > 0; above--) {
      recorder.addedOrDeleted(Kind.CREATE, lineage.get(above));
    }
    boolean hasContent = change instanceof FileChange.PutFile || change instanceof FileChange.Clone;
    recorder.addedOrDeleted(hasContent ? Kind.PUBLISH : Kind.CREATE, row);
  }

  private void stayed(FileRow old, FileRow row) {
    if (permissionBefore != null) {
      recorder.permissionsChanged(row, permissionBefore);
    } else if (alters == Alters.PROPERTIES) {
      recorder.propertiesChanged(row);
    } else if (alters == Alters.CONTENT) {
      recorder.edited(old, row);
    }
  }
}
