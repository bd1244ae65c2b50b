package io.oncefs.master.archive;

import io.oncefs.master.archive.ArchiveFormat.Manifest;
import io.oncefs.master.archive.ArchiveNames.Piece;
import io.oncefs.master.archive.ArchiveNames.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest entry of an archive. Whoever can read it has the key that the last leader used.
 *
 * @param wallMillis when the entry was archived
 */
public record ArchiveHead(long index, long wallMillis) {
  /**
   * Reads the newest intact snapshot's manifest, and the newest intact piece after it.
   *
   * @return null if the archive has no intact snapshot
   * @throws ArchiveStore.Locked if the store's key cannot decrypt one of the two
   */
  public static @Nullable ArchiveHead read(ArchiveStore store) throws IOException {
    for (Snapshot each : ArchiveNames.snapshots(store)) {
      Manifest manifest = unlessDamaged(() -> ArchiveFormat.read(store, each));
      if (manifest != null) {
        return after(store, each, manifest);
      }
    }
    return null;
  }

  private static ArchiveHead after(ArchiveStore store, Snapshot snapshot, Manifest manifest)
      throws IOException {
    List<Piece> pieces = new ArrayList<>(ArchiveNames.piecesAfter(store, snapshot));
    pieces.sort(Comparator.comparingLong(Piece::last).reversed());
    for (Piece each : pieces) {
      ArchiveFormat.Entries entries = unlessDamaged(() -> ArchiveFormat.read(store, each));
      if (entries != null) {
        return new ArchiveHead(each.last(), entries.wallMillis());
      }
    }
    return new ArchiveHead(snapshot.index(), manifest.wallMillis());
  }

  private interface Download<T> {
    T run() throws IOException;
  }

  private static <T> @Nullable T unlessDamaged(Download<T> download) throws IOException {
    try {
      return download.run();
    } catch (ArchiveStore.Locked locked) {
      throw locked;
    } catch (ArchiveStore.Damaged damaged) {
      return null;
    }
  }
}
