package io.oncefs.master.archive;

import io.oncefs.common.Checks;
import io.oncefs.master.archive.ArchiveNames.Piece;
import io.oncefs.master.archive.ArchiveNames.Snapshot;
import io.oncefs.master.archive.ArchiveStore.Damaged;
import io.oncefs.master.log.AppliedEntry;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.RawRow;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the newest state that an archive can give. It changes nothing there. */
public final class ArchiveReader {
  private static final int PROBLEMS_MAX = 20;

  private final ArchiveStore store;
  private final Target target;
  private final List<String> problems = new ArrayList<>();
  private boolean hasDamage;

  /** Receives a snapshot, and then the entries after it. */
  public interface Target {
    /** Only has the archive verified. */
    Target NONE = new Target() {};

    /** Starts with empty tables. It is called again if a snapshot turns out to be damaged. */
    default void begin() throws IOException {}

    default void load(List<RawRow> rows) {}

    default void apply(AppliedEntry entry) {}
  }

  /**
   * What was read.
   *
   * @param snapshotIndex the last entry of the snapshot
   * @param position the last entry
   * @param wallMillis when that entry was archived, by its leader's clock
   * @param complete false if the archive is known to have had later entries
   * @param hasDamage whether an object was damaged, as opposed to missing
   * @param problems the damaged and missing objects
   */
  public record Result(
      long snapshotIndex,
      AppliedPosition position,
      long wallMillis,
      boolean complete,
      boolean hasDamage,
      List<String> problems) {}

  private ArchiveReader(ArchiveStore store, Target target) {
    this.store = store;
    this.target = target;
  }

  /**
   * Passes the newest intact snapshot to the target, and then the entries up to the first one that
   * is missing or damaged.
   *
   * @throws IOException if the archive does not answer, or has no usable snapshot
   */
  public static Result read(ArchiveStore store, Target target) throws IOException {
    try {
      return new ArchiveReader(store, target).read();
    } catch (IOException failed) {
      throw new IOException("cannot use " + store.location() + ": " + failed.getMessage(), failed);
    }
  }

  private Result read() throws IOException {
    List<Snapshot> snapshots = ArchiveNames.snapshots(store);
    for (Snapshot each : snapshots) {
      ArchiveFormat.Manifest manifest = load(each);
      if (manifest != null) {
        return replay(each, manifest, snapshots.get(0));
      }
    }
    throw new IOException(
        snapshots.isEmpty()
            ? "it has no archive of this cluster"
            : "it has no usable snapshot: " + String.join("; ", problems));
  }

  private ArchiveFormat.@Nullable Manifest load(Snapshot snapshot) throws IOException {
    try {
      ArchiveFormat.Manifest manifest = ArchiveFormat.read(store, snapshot);
      if (manifest.level() > FeatureLevel.LATEST.number()) {
        throw new IOException(
            "the archive has feature level "
                + manifest.level()
                + "; use the version of OnceFS that wrote it");
      }
      target.begin();
      store.prefetch(IntStream.range(0, manifest.parts()).mapToObj(snapshot::part).toList());
      for (int part = 0; part < manifest.parts(); part++) {
        target.load(ArchiveFormat.readPart(store, snapshot.part(part)));
      }
      return manifest;
    } catch (Damaged damaged) {
      report(damaged);
      return null;
    }
  }

  private Result replay(Snapshot snapshot, ArchiveFormat.Manifest manifest, Snapshot newest)
      throws IOException {
    AppliedPosition at = new AppliedPosition(manifest.term(), snapshot.index());
    long wallMillis = manifest.wallMillis();
    List<Piece> pieces = ArchiveNames.piecesAfter(store, snapshot);
    store.prefetch(pieces.stream().map(Piece::name).toList());
    long damagedTo = -1;
    for (Piece piece : pieces) {
      if (piece.first() > at.index() + 1) {
        long from = Math.max(at.index(), damagedTo) + 1;
        if (from < piece.first()) {
          report("the entries from " + from + " to " + (piece.first() - 1) + " are missing");
        }
        break;
      }
      ArchiveFormat.Entries content = piece.last() > at.index() ? entriesOf(piece) : null;
      if (content == null) {
        damagedTo = Math.max(damagedTo, piece.last());
      }
      for (AppliedEntry each : content == null ? List.<AppliedEntry>of() : content.entries()) {
        if (each.position().index() > at.index()) {
          Checks.invariant(
              each.position().index() == at.index() + 1,
              "%s would be restored after %s",
              each.position(),
              at);
          target.apply(each);
          at = each.position();
        }
      }
      if (content != null) {
        wallMillis = content.wallMillis();
      }
    }
    long last = pieces.stream().mapToLong(Piece::last).reduce(newest.index(), Math::max);
    return new Result(
        snapshot.index(),
        at,
        wallMillis,
        newest.history() == snapshot.history() && at.index() >= last,
        hasDamage,
        List.copyOf(problems));
  }

  /** Returns null for a damaged piece. Another leader's piece may have the same entries. */
  private ArchiveFormat.@Nullable Entries entriesOf(Piece piece) throws IOException {
    try {
      return ArchiveFormat.read(store, piece);
    } catch (Damaged damaged) {
      report(damaged);
      return null;
    }
  }

  private void report(Damaged damaged) {
    hasDamage = true;
    report(String.valueOf(damaged.getMessage()));
  }

  private void report(String problem) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(problem);
    }
  }
}
