package io.oncefs.ops.sim.edit;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.TailSession;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.tables.ReadView;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Feature;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs editors, transactions, puts, writers, readers and tailers on a few shared paths, and checks
 * the outcome against {@link FileSystemModel}.
 */
public class EditWorkload extends ActorWorkload {
  static final String SNAPSHOTS = "/snapshots";
  static final List<String> DIRECTORIES =
      List.of(FileSystemModel.ROOT + "/plain", FileSystemModel.QUOTA_DIRECTORY);
  private static final int FILES_PER_DIRECTORY = 3;

  /** Covers two scans, even on a slow clock. */
  private static final long RETENTION_SCAN_NANOS = 5_000_000_000L;

  /** The index of the clients that are users, and change files. */
  private static final int USER = -1;

  final FileSystemModel model;
  private final Set<Feature> features;

  /** The tailers, which are stopped when the workload ends. */
  final List<TailSession> tailers = new ArrayList<>();

  private long records;
  private int snapshotsBegun;
  private int snapshotsDeleted;

  /**
   * @param changes how many the editors attempt
   */
  @SuppressWarnings("this-escape") // The observers are called only once the run has begun.
  public EditWorkload(SimCluster cluster, Run run, int changes, Set<Feature> features) {
    super(cluster, run, changes);
    this.features = features;
    this.model = new FileSystemModel(cluster, run::anomaly);
    observe(model::logged);
    if (has(Feature.USERS)) {
      observe(new AccessModel(model, cluster)::logged);
    }
  }

  final boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Returns whether a call may have failed because of a fault. */
  final boolean hadFaults() {
    return run.hadFaults();
  }

  /** Creates the directories. */
  @Override
  public void setUp(SimClient client) {
    for (String each : Stream.concat(DIRECTORIES.stream(), Stream.of(SNAPSHOTS)).toList()) {
      change(client, id -> new MasterRequest.MakeDirectory(id, each, true));
    }
    if (has(Feature.USERS)) {
      for (String each :
          Stream.concat(Stream.of(FileSystemModel.ROOT), DIRECTORIES.stream()).toList()) {
        change(
            client,
            id -> new FileChange.SetPermission(id, each, "", "", AccessModel.OPEN_DIRECTORY));
      }
      AccessModel.USERS.forEach(each -> addUser(each, USER));
    }
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    List<Actor> all =
        new ArrayList<>(
            List.of(new Editor(this, client, index != USER), new Uploader(this, client)));
    if (has(Feature.USERS) && index <= 0) {
      all.add(new PermissionEditor(this, client));
    }
    // A user reaches only the masters.
    if (index != USER) {
      all.addAll(
          List.of(
              new EditedFileWriter(this, client, "writer-" + index),
              new EditedFileWriter(this, client, null),
              new EditedFileReader(this, client, false),
              new EditedFileReader(this, client, true)));
      if (has(Feature.TRANSACTIONS)) {
        all.add(new Transactor(this, client));
      }
    }
    return all;
  }

  @Override
  public Runnable onBackup() {
    return model.backUp();
  }

  /**
   * Seals every file and lifts the quota, so that the model has all bytes and nothing keeps chunks
   * from being freed.
   */
  @Override
  public void settle(SimClient client) {
    change(client, id -> new SetQuota(id, FileSystemModel.QUOTA_DIRECTORY, null));
    for (String path : List.copyOf(model.byPath.subMap(FileSystemModel.ROOT, SNAPSHOTS).keySet())) {
      seal(client, path);
    }
    run.stepFor(RETENTION_SCAN_NANOS, "retention to count the sealed tails");
  }

  /** Compares the settled cluster with the model, and runs the deferred checks. */
  @Override
  public void check(SimClient client) {
    Map<String, FileStatus> listed = new TreeMap<>();
    list(client, FileSystemModel.ROOT, listed);
    list(client, SNAPSHOTS, listed);
    model.require(
        listed.keySet().equals(model.byPath.keySet()),
        "the files are",
        listed.keySet(),
        "instead of",
        model.byPath.keySet());
    listed.forEach((path, status) -> {
      ModelFile file = model.byPath.get(path);
      if (file != null) {
        check(client, status, file);
      }
    });
    runFinalChecks();
    checkUsage(client);
  }

  /** Compares the usage of the directory that has a quota with the model. */
  private void checkUsage(SimClient client) {
    Usage usage =
        run.await(
                client
                    .session()
                    .ask(
                        new MasterRequest.GetProperties(FileSystemModel.QUOTA_DIRECTORY, null),
                        MasterReply.Properties.class),
                "the usage")
            .properties()
            .usage();
    model.require(
        usage == null || usage.equals(model.usage()),
        "the usage is",
        String.valueOf(usage),
        "instead of",
        model.usage());
  }

  private void check(SimClient client, FileStatus status, ModelFile file) {
    FileReadSession reader = run.await(client.session().reader(status.file()), "a reader");
    long length = run.await(reader.length(), "the length of " + status.path());
    model.require(
        file.observe(length)
            && length == file.bytes.length
            && status.firstOffset() == file.firstOffset,
        status,
        "should have the bytes from",
        file.firstOffset,
        "to",
        file.bytes.length);
    long at = status.firstOffset();
    if (at < length) {
      for (Slice each :
          run.await(reader.read(at, (int) (length - at), length), status.path() + " to be read")) {
        model.require(
            file.holds(file.version(), at, each.toBytes()),
            status.path(),
            "has wrong bytes at",
            at);
        at += each.length();
      }
    }
    Retention retention = model.retentionOf(file);
    if (retention != null
        && !retention.equals(FileSystemModel.FOREVER)
        && file.firstOffset < length) {
      // Whole extents are dropped, and one that came from another file may exceed this file's chunk
      // size.
      MasterRequest first = new MasterRequest.ListChunks(status.file(), file.firstOffset, 1);
      long firstEnd =
          run.await(client.session().ask(first, MasterReply.Chunks.class), "the first extent")
              .chunks()
              .get(0)
              .end();
      boolean needed = retention.maxAgeMillis() == 0 && length - firstEnd < retention.maxBytes();
      model.require(needed, status, "is not trimmed to", retention);
    }
  }

  private void list(SimClient client, String directory, Map<String, FileStatus> files) {
    MasterRequest.ListDirectory request =
        new MasterRequest.ListDirectory(directory, "", Limits.PAGE_MAX);
    for (FileStatus each :
        run.await(
                client.session().ask(request, MasterReply.Page.class), directory + " to be listed")
            .entries()) {
      if (each.directory()) {
        list(client, each.path(), files);
      } else {
        files.put(each.path(), each);
      }
    }
  }

  @Override
  public void deleteAll(SimClient client) {
    model.byPath.values().forEach(file -> file.gone = true);
    delete(client, FileSystemModel.ROOT);
    delete(client, SNAPSHOTS);
  }

  @Override
  public void attempted() {
    super.attempted();
    if (isOver()) {
      List.copyOf(tailers).forEach(TailSession::end);
    }
  }

  /** Returns whether some master has already freed the chunk. */
  boolean isFreed(ChunkId chunk) {
    return cluster.masters.stream()
        .anyMatch(master -> {
          try (ReadView view = master.tables().view()) {
            return new ChunkIndex(view::rows).row(chunk) == null;
          }
        });
  }

  long freshRecordId() {
    return ++records;
  }

  final String anyDirectory() {
    return DIRECTORIES.get(cluster.scheduler.random().nextInt(DIRECTORIES.size()));
  }

  /** Returns a path outside the snapshots, which may not exist. */
  final String anyPath() {
    return anyDirectory() + "/f" + cluster.scheduler.random().nextInt(FILES_PER_DIRECTORY);
  }

  /** Returns such a path, its directory or the root. */
  public final String anyPathOrDirectory() {
    return List.of("/", anyDirectory(), anyPath()).get(cluster.scheduler.random().nextInt(3));
  }

  /** Returns such a path or, now and then, that of any file, which may be in a snapshot. */
  String anyExistingPath() {
    SplittableRandom random = cluster.scheduler.random();
    List<String> all = List.copyOf(model.byPath.keySet());
    return all.isEmpty() || random.nextInt(3) > 0 ? anyPath() : all.get(random.nextInt(all.size()));
  }

  String freshSnapshot() {
    return SNAPSHOTS + "/" + snapshotsBegun++;
  }

  String oldSnapshot() {
    return SNAPSHOTS
        + "/"
        + (snapshotsDeleted < snapshotsBegun ? snapshotsDeleted++ : snapshotsBegun);
  }
}
