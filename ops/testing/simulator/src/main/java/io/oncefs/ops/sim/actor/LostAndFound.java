package io.oncefs.ops.sim.actor;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SalvageRow;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bytes that a salvage has put into {@code /lost+found}. */
public final class LostAndFound {
  public static final String PATH = "/lost+found";
  public static final LostAndFound EMPTY = new LostAndFound(List.of());

  /** A file, with one character for each byte. */
  private record File(long firstOffset, String bytes) {}

  private final List<File> files;

  private LostAndFound(List<File> files) {
    this.files = files;
  }

  /** Reads the directory if the run has had a rollback. The cluster must be free of faults. */
  public static LostAndFound read(SimClient client, ActorWorkload.Run run) {
    if (!client.cluster.rollback.hasHappened()) {
      return EMPTY;
    }
    List<File> files = new ArrayList<>();
    for (FileRow each :
        client
            .cluster
            .fileAt(PATH)
            .map(id ->
                client.cluster.read(rows -> new FileTree(rows).children(id, "", Integer.MAX_VALUE)))
            .orElse(List.of())) {
      FileReadSession reader = run.await(client.session().reader(each.id()), "a reader");
      long length = run.await(reader.length(), "the length of " + each.name());
      long first = reader.firstOffset();
      if (first < length) {
        List<Slice> slices =
            run.await(reader.read(first, (int) (length - first), length), each.name());
        files.add(
            new File(
                first,
                slices.stream().map(it -> text(it.toBytes())).collect(Collectors.joining())));
      }
    }
    return new LostAndFound(files);
  }

  /** Returns whether the directory has bytes that a salvage has cut from a file. */
  public static boolean hasCutOf(SimCluster cluster, FileId file) {
    Optional<FileId> directory = cluster.fileAt(PATH);
    return directory.isPresent()
        && cluster.read(rows ->
            new FileTree(rows)
                .children(directory.get(), "", Integer.MAX_VALUE).stream()
                    .flatMap(each ->
                        Stream.ofNullable(rows.rows(NamespaceTables.SALVAGED).get(each.id())))
                    .anyMatch(
                        each -> each.kind() == SalvageRow.Kind.CUT && each.origin().equals(file)));
  }

  public boolean contains(byte[] bytes) {
    String wanted = text(bytes);
    return files.stream().anyMatch(each -> each.bytes().contains(wanted));
  }

  public boolean containsAt(byte[] bytes, long offset) {
    String wanted = text(bytes);
    return files.stream()
        .anyMatch(each -> each.bytes().startsWith(wanted, (int) (offset - each.firstOffset())));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
