package io.oncefs.ops.sim.mirror;

import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SwitchStage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One of the two directories of {@link SwitchingSites}, as its masters' tables have it. */
record SiteTree(SimCluster cluster, String root) {
  /** Returns null if the directory is no mirror's, and never was. */
  @Nullable MirrorRow mirror() {
    return cluster
        .read(rows -> Optional.ofNullable(new MirrorIndex(rows).at(root)))
        .map(MirrorIndex.Enclosing::row)
        .orElse(null);
  }

  SwitchStage stage() {
    MirrorRow row = mirror();
    return row == null ? SwitchStage.NONE : row.stage();
  }

  boolean isIn(Phase phase) {
    MirrorRow row = mirror();
    return row != null && row.phase() == phase;
  }

  boolean isWritable() {
    return mirror() == null || isIn(Phase.PROMOTED);
  }

  /** Returns everything that the other site must have too, by relative paths. */
  Map<String, String> describe() {
    TreeHistory tree = new TreeHistory(cluster, root);
    return cluster.read(rows -> {
      tree.observe(rows, row -> 0);
      Map<String, String> described = tree.describe(rows);
      tree.entries.forEach((path, row) ->
          described.merge(
              path,
              row.directory() ? "" : " with the hash " + Arrays.hashCode(tree.content(rows, row)),
              String::concat));
      return described;
    });
  }

  /** A file with its bytes, each as one character. */
  record File(
      String path, long firstOffset, long originalId, Revisions revisions, String content) {}

  /** Returns the files below a directory of this cluster. */
  List<File> files(String directory) {
    TreeHistory tree = new TreeHistory(cluster, directory);
    return cluster.read(rows -> {
      tree.observe(rows, row -> 0);
      List<File> files = new ArrayList<>();
      tree.entries.forEach((path, row) -> {
        if (!row.directory()) {
          Revisions revisions = new RevisionIndex(rows).of(row);
          files.add(
              new File(
                  path,
                  row.edits().firstOffset(),
                  revisions.originalId(row.id()),
                  revisions,
                  new String(tree.content(rows, row), StandardCharsets.ISO_8859_1)));
        }
      });
      return files;
    });
  }

  /** Returns the content of a file in the tree; empty if there is none. */
  String read(String path) {
    return files(root).stream()
        .filter(each -> each.path().equals(path))
        .map(File::content)
        .findAny()
        .orElse("");
  }
}
