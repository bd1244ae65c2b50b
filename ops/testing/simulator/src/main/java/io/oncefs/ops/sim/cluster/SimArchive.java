package io.oncefs.ops.sim.cluster;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.master.archive.ArchiveReader;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.archive.ArchivedTables;
import io.oncefs.master.archive.KeyedMemoryArchive;
import io.oncefs.master.archive.MemoryArchive;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.memory.MemoryTables;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.coverage.CheckCounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The archive of a simulated cluster. Its calls fail now and then, and all of them while it is
 * down.
 */
public final class SimArchive {
  private static final long WATCH_NANOS = 300_000_000L;
  private static final long RECHECK_NANOS = 15_000_000_000L;

  private final SimCluster cluster;
  private final MemoryArchive store;
  private final ArchiveKeyFiles keyFiles;
  private final int piecesMax;
  private double failureRate;

  /** What the last check has restored, and when. */
  private List<Object> checked = List.of();

  private long checkedNanos;

  public SimArchive(SimCluster cluster) {
    this.cluster = cluster;
    SplittableRandom random = cluster.scheduler.random();
    this.failureRate = random.nextInt(3) * 0.03;
    this.store = new MemoryArchive(() -> random.nextDouble() < failureRate);
    this.keyFiles = new ArchiveKeyFiles(cluster);
    this.piecesMax = random.nextBoolean() ? 20 : 200;
  }

  ArchiveSettings settings(SimMaster master) {
    return new ArchiveSettings(
        new KeyedMemoryArchive(store, () -> keyFiles.of(master)),
        1_000,
        90_000,
        40_000,
        16 << 10,
        piecesMax);
  }

  /**
   * Starts the mistakes with the key files, and keeps checking that what the leader reports can be
   * restored with its key.
   */
  public void begin(CheckCounts checks) {
    keyFiles.beginMistakes();
    watch(checks);
  }

  private void watch(CheckCounts checks) {
    for (SimMaster each : cluster.masters) {
      ArchiveStatus status = each.archiveIfElected();
      List<Integer> key = keyFiles.of(each);
      // A leader reads its key file before each step, so it may not have seen the last change.
      if (status.isRestorable() && status.key().equals(key.toString())) {
        List<Object> claim = List.of(each, key, status.verifiedMillis());
        if (!claim.equals(checked)
            || cluster.scheduler.nowNanos() - checkedNanos >= RECHECK_NANOS) {
          checked = claim;
          checkedNanos = cluster.scheduler.nowNanos();
          requireRestorable(status, key);
          checks.complete(Check.HEALTHY_ARCHIVE);
        }
      }
    }
    cluster.scheduler.after(WATCH_NANOS, () -> watch(checks));
  }

  private void requireRestorable(ArchiveStatus status, List<Integer> key) {
    MemoryArchive copy = new MemoryArchive(() -> false);
    copy.objects().putAll(store.objects());
    try {
      ArchiveReader.Result read =
          ArchiveReader.read(new KeyedMemoryArchive(copy, () -> key), ArchiveReader.Target.NONE);
      Checks.invariant(
          read.position().index() >= status.index(),
          "the leader reports %s, but its key restores %s",
          status,
          read);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "the leader reports " + status + ", but its key restores nothing", unreadable);
    }
  }

  public void setDown(boolean down) {
    failureRate = down ? 1 : 0;
  }

  /** Returns the names of its objects. */
  public Set<String> names() {
    return Set.copyOf(store.objects().keySet());
  }

  /**
   * Reads the archive, checks it against the log, and returns how many entries it includes. The
   * masters must be stopped.
   */
  public int read() {
    setDown(false);
    try (ArchivedTables archived =
        new ArchivedTables(
            MemoryTables::create,
            (state, entry) -> state.apply(entry.position(), entry.commands().toBytes()))) {
      ArchiveReader.Result read =
          ArchiveReader.read(new KeyedMemoryArchive(store, keyFiles::allSecrets), archived);
      Checks.invariant(!read.hasDamage(), "the archive is damaged: %s", read);
      int entries = (int) read.position().index() + 1;
      Checks.invariant(
          contentOf(archived.tables()).equals(contentOf(replay(entries))),
          "the archive differs from the log up to %s",
          read.position());
      return entries;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private TableStore replay(int entries) {
    TableStore tables = MemoryTables.create();
    MasterState state = new MasterState(tables);
    for (int i = 0; i < entries; i++) {
      SimRaft.Entry entry = cluster.raft.entry(i);
      AppliedPosition position = new AppliedPosition(entry.term(), i);
      tables.apply(position, () -> state.apply(position, entry.command().toBytes()));
    }
    return tables;
  }

  private static List<Slice> contentOf(TableStore tables) {
    try (ReadView view = tables.view()) {
      return view.rawRows(null, Integer.MAX_VALUE).stream()
          .flatMap(each -> Stream.of(Slice.of(each.key()), Slice.of(each.value())))
          .toList();
    }
  }
}
