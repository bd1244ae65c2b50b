package io.oncefs.ops.sim.lock;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.Checks;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.LostAndFound;
import io.oncefs.ops.sim.actor.SwitchableWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.ChangeLock;
import io.oncefs.protocol.FileChange.ChangeLock.Action;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Retention;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Lets administrators write to locked trees and try to erase them. {@link LockOracle} checks each
 * log entry. At the end, each record that was acknowledged under the hold must be readable and
 * still held, also after a restore. Retention must then be able to empty the trees.
 */
public final class LockWorkload extends SwitchableWorkload {
  public static final String TOP = "/locks";

  static final FileOptions OPTIONS = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);

  /** Has a hold for the whole run. */
  static final String HELD = "/locks/held";

  /** The directories whose locks change, the inner one first. */
  static final List<String> AGED = List.of("/locks/aged/inner", "/locks/aged");

  /** Has no lock. */
  static final String FREE = "/locks/free";

  private static final long SECOND = 1_000_000_000L;
  private static final long YEAR_MILLIS = 365 * 86_400_000L;
  private static final int EXPIRY_SECONDS_MAX = 120;

  /** The records that were appended below {@link #HELD} while it had its hold. */
  private final List<Long> heldRecords = new ArrayList<>();

  private final boolean jumpsClock;
  private long lastRecord;

  /**
   * @param jumpsClock whether the wall clock of one server may jump ahead by a year
   */
  public LockWorkload(SimCluster cluster, Run run, int attempts, boolean jumpsClock) {
    super(cluster, run, 4 * attempts, TOP);
    this.jumpsClock = jumpsClock;
    LockOracle.watch(cluster, run);
  }

  @Override
  public void extendTo(SimCluster site) {
    LockOracle.watch(site, run);
    super.extendTo(site);
  }

  @Override
  public void setUp(SimClient client) {
    for (String each : List.of(HELD, AGED.get(0), FREE)) {
      change(client, id -> new MasterRequest.MakeDirectory(id, each, true));
    }
    change(client, id -> new ChangeLock(id, HELD, Action.HOLD, 0));
    change(client, id -> new ChangeLock(id, AGED.get(1), Action.SET, 3_000));
    SplittableRandom random = cluster.scheduler.random();
    if (jumpsClock && random.nextBoolean()) {
      List<? extends SimNode> nodes = random.nextInt(4) > 0 ? cluster.masters : cluster.servers;
      SimNode node = nodes.get(random.nextInt(nodes.size()));
      cluster.scheduler.after(
          random.nextLong(5 * SECOND), () -> node.advanceWallClock(YEAR_MILLIS));
    }
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of(new Eraser(this, client));
  }

  /** Returns a record that no other call has returned. */
  long newRecord() {
    lastRecord = Math.max(lastRecord + 1, cluster.scheduler.nowNanos());
    return lastRecord;
  }

  /** Returns the bytes of a record that a writer begins to store at this time. */
  public static Slice recordAt(long nanos) {
    return Eraser.bytesOf(nanos);
  }

  static boolean hasHold(SimCluster site) {
    return site.fileAt(HELD)
        .filter(id -> site.read(rows -> rows.rows(NamespaceTables.LOCKS).get(id) != null))
        .isPresent();
  }

  void onHeld(long record) {
    heldRecords.add(record);
  }

  @Override
  public void settle(SimClient client) {
    for (FileRow each : filesBelow(root)) {
      if (each.openTail()) {
        seal(client, pathOf(each));
      }
    }
  }

  @Override
  public void check(SimClient client) {
    StringBuilder held = new StringBuilder();
    for (FileRow each : cluster.read(LockOracle::heldFiles)) {
      if (!each.isInSnapshot() && !pathOf(each).startsWith(AGED.get(1))) {
        readRest(client, each.id()).forEach(bytes -> held.append(textOf(bytes)));
      }
    }
    for (long each : heldRecords) {
      if (held.indexOf(textOf(Eraser.bytesOf(each))) < 0) {
        run.anomaly(
            "the record " + each + " was acknowledged under a hold, and is in no held file");
      }
      checks().complete(Check.HELD_RECORD);
    }
  }

  private static String textOf(Slice bytes) {
    return new String(bytes.toBytes(), StandardCharsets.ISO_8859_1);
  }

  private List<Slice> readRest(SimClient client, FileId file) {
    FileReadSession reader = run.await(client.session().reader(file), "a reader");
    long length = run.await(reader.length(), "the length of a held file");
    long first = reader.firstOffset();
    return first >= length
        ? List.of()
        : run.await(reader.read(first, (int) (length - first), length), "a held file to be read");
  }

  @Override
  public void deleteAll(SimClient client) {
    for (String each : List.of(HELD, LostAndFound.PATH, AGED.get(0), AGED.get(1))) {
      if (cluster.fileAt(each).isPresent()) {
        change(client, id -> new ChangeLock(id, each, Action.RELEASE, 0));
      }
    }
    AGED.stream()
        .filter(each -> cluster.fileAt(each).isPresent())
        .forEach(each -> retire(client, each));
    delete(client, root);
  }

  /** Removes a directory in the only way that a fixed lock permits. */
  private void retire(SimClient client, String directory) {
    change(client, id -> new FileChange.SetRetention(id, directory, new Retention(1, 0)));
    for (int seconds = 0;
        filesBelow(directory).stream()
            .anyMatch(each -> each.chargedBytes() > 0 && !each.name().equals(LockOracle.TEMPORARY));
        seconds++) {
      Checks.invariant(seconds < EXPIRY_SECONDS_MAX, "retention does not empty %s", directory);
      run.stepFor(SECOND, "locked bytes to expire");
    }
    FileId top = cluster.fileAt(directory).orElseThrow();
    cluster
        .read(rows -> new FileTree(rows).children(top, "", Integer.MAX_VALUE))
        .forEach(each -> delete(client, pathOf(each)));
    change(client, id -> new ChangeLock(id, directory, Action.LIFT, 0));
  }

  private String pathOf(FileRow row) {
    return cluster.read(rows -> Objects.requireNonNull(new FileTree(rows).pathOf(row.id())));
  }

  private List<FileRow> filesBelow(String directory) {
    FileId top = cluster.fileAt(directory).orElseThrow();
    return cluster.read(rows -> new FileTree(rows).children(top, "", Integer.MAX_VALUE)).stream()
        .flatMap(each -> each.directory() ? filesBelow(pathOf(each)).stream() : Stream.of(each))
        .toList();
  }
}
