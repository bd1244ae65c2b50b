package io.oncefs.master.archive;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.RawRow;
import io.oncefs.master.tables.ReadView;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores one view of the tables in the archive, a part at a time. Each part is read back and
 * compared.
 */
final class SnapshotUpload implements AutoCloseable {
  private final ArchiveSettings settings;
  private final ReadView view;
  private final ArchiveNames.Snapshot name;
  private final ArchiveFormat.Manifest begun;
  private @Nullable RawRow last;
  private int parts;
  private boolean closed;

  /** Takes over the view. */
  SnapshotUpload(ArchiveSettings settings, ReadView view, long history, Host host) {
    this.settings = settings;
    this.view = view;
    AppliedPosition position = view.position();
    this.name =
        new ArchiveNames.Snapshot(history, position.index(), host.entropy().nextLong() >>> 1);
    this.begun =
        new ArchiveFormat.Manifest(
            position.term(), host.clock().wallMillis(), Counters.level(view::rows).number(), 0);
  }

  ArchiveNames.Snapshot name() {
    return name;
  }

  /** Returns the parts that may have been stored. */
  List<String> storedParts() {
    return IntStream.rangeClosed(0, parts).mapToObj(name::part).toList();
  }

  /**
   * Stores the next part, and returns the manifest once the snapshot is complete. A failed step can
   * be repeated.
   */
  ArchiveFormat.@Nullable Manifest step() throws IOException {
    List<RawRow> rows = nextRows();
    if (rows.isEmpty()) {
      ArchiveFormat.Manifest manifest =
          new ArchiveFormat.Manifest(begun.term(), begun.wallMillis(), begun.level(), parts);
      putVerified(name.name(), ArchiveFormat.write(name, manifest));
      return manifest;
    }
    putVerified(name.part(parts), ArchiveFormat.writePart(name.part(parts), rows));
    parts++;
    last = rows.get(rows.size() - 1);
    return null;
  }

  private synchronized List<RawRow> nextRows() throws IOException {
    if (closed) {
      throw new IOException("the master is stopping");
    }
    return view.rawRows(last, settings.partBytes());
  }

  private void putVerified(String object, byte[] bytes) throws IOException {
    settings.store().put(object, bytes);
    if (!Arrays.equals(settings.store().get(object), bytes)) {
      throw new IOException(object + " was stored, but cannot be read back");
    }
  }

  /** Releases the view. Thread-safe. */
  @Override
  public synchronized void close() {
    closed = true;
    view.close();
  }
}
