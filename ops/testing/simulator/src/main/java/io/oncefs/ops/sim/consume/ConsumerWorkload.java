package io.oncefs.ops.sim.consume;

import io.oncefs.client.consume.Delivery;
import io.oncefs.client.consume.FileFilter;
import io.oncefs.client.consume.Framing;
import io.oncefs.client.consume.ReadSettings;
import io.oncefs.client.consume.Start;
import io.oncefs.client.consume.cursor.ConsumerSession;
import io.oncefs.client.consume.cursor.CursorSettings;
import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.Checks;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.CommitObstacles;
import io.oncefs.ops.sim.actor.LostAndFound;
import io.oncefs.ops.sim.actor.PromotedCopy;
import io.oncefs.ops.sim.actor.SwitchableWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.sim.SimHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets two processes of one consumer compete, while producers append to its input and edit it.
 * {@link CopyCheck} says what the outputs must be in the end. If the run has a mirror, the consumer
 * also continues on the promoted copy, where the same must hold.
 */
public final class ConsumerWorkload extends SwitchableWorkload {
  /** The directory that has the inputs, the outputs and the cursor. */
  public static final String TOP = "/consume";

  static final String INPUT = TOP + "/in";
  static final String BELOW = INPUT + "/below";

  /** The first logs are never finished or deleted. */
  static final int LASTING_LOGS = 2;

  /** The file that is created after a promotion, and the start of the labels in it. */
  static final String LATE_NAME = "log0";

  static final String LATE_LABEL = "late";

  /** The index of the actors that run in the consumer's own processes. */
  private static final int COPIER = -1;

  private static final int SKIPPING_READER = -2;

  private static final int FAILURES_MAX = 100;

  final Records records;
  final RestoreExcuses excuses;
  final List<Log> logs = new ArrayList<>();

  /** Whether the consumer has stored its start. What is trimmed before that is no loss. */
  boolean hasStarted;

  private final SplittableRandom random;
  private final Pipeline source;
  private final StaleCommitRace race = new StaleCommitRace();

  /** The truncated file for which each transaction's commit was refused. */
  private final Map<Long, FileId> truncatedTargets = new HashMap<>();

  /** The name of the log that each label was made for. */
  private final Map<String, String> logsByLabel = new HashMap<>();

  /** The names of the inputs that a forced promotion has moved out of the copy. */
  private final Set<String> setAside = new HashSet<>();

  private final Map<RequestId, FileId> createdFiles = new HashMap<>();

  /** The names whose creation a restore has taken back, and a retry has then repeated. */
  private final Set<String> createdAgain = new HashSet<>();

  /** The new path of each file that a logged rename has moved, by its former path. */
  private final Map<String, String> renames = new HashMap<>();

  private @Nullable Log pieces;
  private boolean drained;
  private boolean steady;

  private int labels;
  private int names;

  public ConsumerWorkload(SimCluster cluster, Run run, int attempts) {
    super(cluster, run, attempts, TOP);
    this.random = cluster.scheduler.random();
    Framing framing = random.nextBoolean() ? Framing.LINES : Framing.LENGTH_PREFIXED;
    this.records = new Records(framing, 20 + random.nextInt(random.nextBoolean() ? 40 : 6_000));
    ReadSettings settings =
        new ReadSettings(
            framing,
            records.size(),
            1 + random.nextInt(30 * records.size()),
            1 + random.nextInt(20),
            Start.Edge.BEGINNING,
            false,
            false,
            FileFilter.ALL);
    Clock clock =
        new SimHost(cluster.scheduler, (what, cause) -> run.anomaly(what + ": " + cause)).clock();
    // Checkpoints are frequent, and in half of the runs so are trims of the cursor.
    long history = random.nextBoolean() ? random.nextInt(1_000) : 1 << 20;
    CursorSettings cursor = new CursorSettings(200, history, SimClient.WRITER_SETTINGS);
    this.source = new Pipeline("", records, settings, cursor, clock, new Losses());

    this.excuses = new RestoreExcuses(this);
    observe(race::logged);
    observe((command, outcome) -> noteCreation(command, outcome.result()));
    observe((command, outcome) -> noteRename(command, outcome.result()));
    observe(this::noteRefusedCommit);
  }

  private void noteRefusedCommit(Command command, Outcome outcome) {
    if (command instanceof Command.Change logged
        && logged.change() instanceof TransactionChange.CommitTransaction commit
        && outcome.result() instanceof Result.Refused refused
        && !outcome.repeated()) {
      CommitObstacles.truncatedTarget(cluster, commit.transaction(), refused)
          .ifPresent(target -> truncatedTargets.put(commit.transaction(), target));
    }
  }

  private void noteRename(Command command, Result result) {
    if (command instanceof Command.Change logged
        && logged.change() instanceof MasterRequest.Rename rename
        && result instanceof Result.Entry) {
      renames.put(rename.from(), rename.to());
    }
  }

  /**
   * Returns the name under which consumers could see a hidden file until a restore took its rename
   * back, or the empty string.
   */
  String nameBeforeRestore(String hiddenPath) {
    return cluster.rollback.hasHappened()
        ? Losses.fileIn(renames.getOrDefault(hiddenPath, ""))
        : "";
  }

  boolean wasTruncated(String name) {
    return logs.stream().anyMatch(each -> each.name.equals(name) && each.truncations > 0);
  }

  private void noteCreation(Command command, Result result) {
    if (command instanceof Command.Change logged
        && logged.change() instanceof MasterRequest.CreateFile create
        && result instanceof Result.Entry created) {
      FileId file = created.status().file();
      if (!createdFiles.computeIfAbsent(create.request(), request -> file).equals(file)) {
        createdAgain.add(create.path().substring(create.path().lastIndexOf('/') + 1));
      }
    }
  }

  @Override
  public Runnable onBackup() {
    return race.backUp();
  }

  @Override
  public void onArchiveDown() {
    if (steady && random.nextInt(3) > 0) {
      race.begin();
    }
  }

  @Override
  public void extendTo(SimCluster site) {
    Checks.invariant(pieces().findAt(site), "the mirror is incomplete");
    super.extendTo(site);
    addCopiers(site);
  }

  private void addCopiers(SimCluster site) {
    addProcess(site, COPIER);
    addProcess(site, COPIER);
  }

  /** Stores the consumer's start before any fault, so that no restore takes its cursor away. */
  public void startConsumer(SimClient client) {
    steady = random.nextBoolean();

    drain(source, client.session(), false);
    addProcess(cluster, SKIPPING_READER);
  }

  /**
   * Returns whether the inputs only grow, and the consumer's processes idle while the masters
   * recover. That is so during half of the restores. In the others, some failure nearly always
   * makes each process read its cursor again.
   */
  boolean isSteady() {
    return steady && isDisrupted();
  }

  boolean isDisrupted() {
    return run.isDisrupted();
  }

  void anomaly(String what) {
    run.anomaly(what);
  }

  StaleCommitRace race() {
    return race;
  }

  Pipeline source() {
    return source;
  }

  Log pieces() {
    return Objects.requireNonNull(pieces);
  }

  String newName() {
    return "log" + ++names;
  }

  List<String> newLabels(String log, int count) {
    List<String> made = Stream.generate(() -> "record" + labels++).limit(count).toList();
    made.forEach(each -> logsByLabel.put(each, log));
    return made;
  }

  /** Returns the name of the log that a label belongs to. */
  String logOf(String label) {
    return logsByLabel.getOrDefault(
        label, label.startsWith(LATE_LABEL) ? LATE_NAME : pieces().name);
  }

  static MasterRequest.Change create(RequestId request, String path) {
    FileOptions options = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);
    return new MasterRequest.CreateFile(request, path, options, true, false);
  }

  static CompletableFuture<Appended> append(
      ClusterSession session, FileId file, Slice bytes, long ifLength) {
    return session
        .appender(file, SimClient.WRITER_SETTINGS)
        .thenCompose(writer ->
            writer
                .append(0, bytes, ifLength)
                .whenComplete((done, thrown) -> session.close(writer)));
  }

  @Override
  public void setUp(SimClient client) {
    change(client, id -> new MasterRequest.MakeDirectory(id, BELOW, true));
    for (int i = 0; i < LASTING_LOGS; i++) {
      logs.add(createLog(client, newName()));
    }
    pieces = createLog(client, "pieces");
    addCopiers(cluster);
  }

  private Log createLog(SimClient client, String name) {
    return new Log(name, cluster, change(client, id -> create(id, INPUT + "/" + name)).file());
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of(
        switch (index) {
          case COPIER -> new Copier(this, client);
          case SKIPPING_READER -> new SkippingReader(this, client);
          default -> new Producer(this, client);
        });
  }

  /**
   * Returns whether a failure reports a lost position, and checks that there is a reason for it.
   */
  boolean isLoss(Failure failure, boolean promoted) {
    String name = Losses.fileOf(failure);
    Optional<Log> log = logs.stream().filter(each -> each.name.equals(name)).findAny();
    boolean justified;
    switch (failure.kind()) {
      case Failure.Kind.TRIMMED -> {
        justified =
            log.filter(each -> each.trimmed || (promoted && each.truncations > 0)).isPresent();
        hit(CoverageProbe.CONSUMER_TRIMMED);
      }
      case Failure.Kind.TRUNCATED -> {
        // A restore can shorten any input.
        justified =
            (promoted ? !name.isEmpty() : log.filter(each -> each.truncations > 0).isPresent())
                || checks()
                    .excuseIf(
                        cluster.rollback.hasHappened() && !name.isEmpty(),
                        Excuse.FAILED_BY_RESTORE);
        hit(promoted ? CoverageProbe.CONSUMER_AHEAD_OF_COPY : CoverageProbe.CONSUMER_TRUNCATED);
      }
      case Failure.Kind.NOT_FOUND ->
          justified =
              log.filter(each -> each.deleted).isPresent()
                  || (promoted && setAside.contains(name))
                  || wasTakenBack(name)
                  || excuseSecondCreation(name)
                  || ((promoted || switches()) && Losses.renamedCopyOf(failure).isPresent());
      default -> {
        return false;
      }
    }
    if (!justified) {
      run.anomaly("a consumer reports a loss without a reason: " + failure);
    }
    return true;
  }

  /** Returns whether a restore has taken back the creation of an input. */
  private boolean wasTakenBack(String name) {
    return cluster.rollback.hasHappened()
        && !name.isEmpty()
        && cluster.fileAt(INPUT + "/" + name).isEmpty()
        && cluster.fileAt(BELOW + "/" + name).isEmpty();
  }

  private boolean excuseSecondCreation(String name) {
    boolean applies = cluster.rollback.hasHappened() && createdAgain.contains(name);
    return checks().excuseIf(applies, Excuse.FAILED_BY_RESTORE);
  }

  void requireCausedByFaults(Failure failure) {
    boolean expected =
        failure.isTransient()
            || excuseSwitchover(failure)
            || excuseRollback(failure)
            || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN
            || failure.kind() == Failure.Kind.CORRUPT;
    if (!expected) {
      run.anomaly("a consumer has failed: " + failure);
    }
  }

  /**
   * A read may find its file shorter, and the salvage may cut an output during a commit. A restore
   * that loses no entry still cuts off an undecided round, and keeps it in /lost+found.
   */
  private boolean excuseRollback(Failure failure) {
    FileId truncated =
        failure.kind() == Failure.Kind.PRECONDITION_FAILED
                && failure.reason() instanceof Reason.CommitAborted aborted
            ? truncatedTargets.get(aborted.transaction())
            : null;
    boolean cut = truncated != null && LostAndFound.hasCutOf(cluster, truncated);
    boolean shorter = cluster.rollback.hasHappened() && failure.kind() == Failure.Kind.ROLLED_BACK;
    return checks().excuseIf(cut || shorter, Excuse.FAILED_BY_RESTORE);
  }

  private void hit(CoverageProbe probe) {
    cluster.coverage().counts().hit(probe);
  }

  /**
   * Runs the consumer until it has caught up. Its last commit fences an abandoned transaction.
   *
   * @return false if it rightly refuses to continue
   */
  private boolean drain(Pipeline pipeline, ClusterSession session, boolean promoted) {
    ConsumerSession consumer = null;
    Failure last = null;
    for (int failures = 0; failures < FAILURES_MAX; ) {
      try {
        if (consumer == null) {
          consumer = attempt(pipeline.open(session));
        }
        List<Delivery> polled = attempt(consumer.poll(0, false));
        if (attempt(consumer.commit(pipeline.outputs(polled, false))) && polled.isEmpty()) {
          return true;
        }
      } catch (OperationFailed failed) {
        failures++;
        last = failed.failure();
        if (promoted && lacksCursor(failed.failure(), pipeline, session)) {
          checks().excuse(Excuse.CURSOR_NOT_COPIED);
          new CopyCheck(this, pipeline, session, run).checkOutputs();
          return false;
        } else if (isLoss(failed.failure(), promoted)) {
          run.await(pipeline.remedy(session, last).handle((done, thrown) -> true), "a reset");
        } else {
          requireCausedByFaults(failed.failure());
          // The workload of tiers ends the faults of the bucket and the keys only afterwards.
          cluster.bucket.setFaults(Set.of(), 0);
        }
      }
    }
    run.anomaly("the consumer of " + pipeline.input() + " does not catch up: " + last);
    return false;
  }

  /**
   * A consumer cannot continue on a mirror if its source trimmed the cursor before it was copied.
   */
  private boolean lacksCursor(Failure failure, Pipeline copy, ClusterSession session) {
    return failure.reason() == Reason.Plain.NO_POSITION
        && new CopyCheck(this, copy, session, run).status(copy.cursor()).firstOffset() > 0;
  }

  /** The same can happen to a call that is still running on the old source of a switchover. */
  boolean excuseCursorOnOldSource(SimCluster site, Failure failure) {
    boolean applies =
        switches()
            && failure.reason() == Reason.Plain.NO_POSITION
            && site.read(this::hasTrimmedCopyOfCursor);
    return checks().excuseIf(applies, Excuse.CURSOR_BEHIND_ON_OLD_SOURCE);
  }

  private boolean hasTrimmedCopyOfCursor(RowSource rows) {
    MirrorIndex.Enclosing mirror = new MirrorIndex(rows).at(root);
    FileRow cursor = new FileTree(rows).walk(new FilePath(source.cursor())).found();
    return mirror != null
        && mirror.row().isRunning()
        && cursor != null
        && cursor.edits().firstOffset() > 0;
  }

  private <T> T attempt(CompletableFuture<T> future) throws OperationFailed {
    Optional<Failure> failure =
        run.await(
            future.handle(
                (value, thrown) -> Optional.ofNullable(thrown).map(OperationFailed::failureOf)),
            "a call of the consumer");
    if (failure.isPresent()) {
      throw new OperationFailed(failure.get());
    }
    return future.join();
  }

  @Override
  public void settle(SimClient client) {
    drained = drain(source, client.session(), false);
    CopyCheck check = new CopyCheck(this, source, client.session(), run);
    check.files().forEach(each -> sealIfOpen(client, each));
    if (drained) {
      source.outputPaths().forEach(each -> seal(client, each));
      seal(client, source.cursor());
      trimAfterLostCommit(client, check.status(source.cursor()));
      if (check.status(source.cursor()).firstOffset() > 0) {
        hit(CoverageProbe.CONSUMER_CURSOR_TRIMMED);
      }
    }
  }

  /** Sends the trim of a process whose checkpoint a restore has lost, which faults rarely cause. */
  private void trimAfterLostCommit(SimClient client, FileStatus cursor) {
    long end = cursor.sealedLength();
    if (change(client, id -> new FileChange.Trim(id, cursor.path(), end, Long.MAX_VALUE))
            .firstOffset()
        == end) {
      run.anomaly("a trim after an unknown commit has removed the consumer's position");
    }
  }

  private void sealIfOpen(SimClient client, FileStatus file) {
    if (file.openTail()) {
      seal(client, file.path());
    }
  }

  @Override
  public void check(SimClient client) {
    if (!drained) {
      run.anomaly("the consumer could not read its input to the end");
      return;
    }
    checks().complete(Check.CONSUMER_OUTPUT);
    excuses.onSalvaged(LostAndFound.read(client, run));
    Set<String> copied = new CopyCheck(this, source, client.session(), run).run();
    logs.stream().filter(each -> each.deleted).forEach(each -> checkDeleted(each, copied));
  }

  private void checkDeleted(Log log, Set<String> copied) {
    Map<String, Long> missing = new LinkedHashMap<>(log.acknowledged);
    missing.keySet().removeAll(copied);
    boolean seen = missing.size() < log.acknowledged.size();
    if (seen && !log.trimmed && log.truncations == 0) {
      hit(CoverageProbe.CONSUMER_INPUT_DELETED);
    }
    missing.values().removeIf(offset -> source.losses().wasTrimmed(log.name, offset));
    if (missing.isEmpty() || source.losses().wasRemoved(log.name)) {
      checks().complete(Check.CONSUMED_FILE);
      return;
    }
    missing.values().removeIf(offset -> offset >= log.lowestCut);
    if (missing.isEmpty()) {
      checks().excuse(Excuse.INPUT_EDITED_AND_DELETED);
    } else if (!seen) {
      checks().excuse(Excuse.INPUT_NEVER_LISTED);
    } else if (!missing.entrySet().stream()
        .allMatch(each ->
            excuses.excuseMissing(each.getKey())
                || excuses.excuseTrimmed(log.name, each.getValue()))) {
      run.anomaly("records of the deleted " + log.name + " were skipped silently: " + missing);
    }
  }

  /**
   * Continues the consumer on a promoted mirror of the root directory, after the producers have
   * appended there too, and checks its outputs.
   */
  public void continueOnMirror(PromotedCopy promoted) {
    SimClient client = promoted.client();
    Pipeline copy = source.onMirror(promoted.root());
    CopyCheck check = new CopyCheck(this, copy, client.session(), run);
    promoted.setAside().stream()
        .filter(each -> each.contains(INPUT))
        .map(Losses::fileIn)
        .filter(each -> !each.isEmpty())
        .forEach(setAside::add);
    if (random.nextBoolean() && !drain(copy, client.session(), true)) {
      return;
    }
    for (FileStatus each : check.files()) {
      if (each.access() == FileStatus.Access.WRITABLE
          && run.await(client.session().length(each.file()), "a length") % records.size() == 0) {
        appendNow(
            client, each.file(), newLabels(Losses.fileIn(each.path()), 1 + random.nextInt(12)));
      }
    }
    FileId late = change(client, id -> create(id, copy.input() + "/" + LATE_NAME)).file();
    appendNow(client, late, List.of(LATE_LABEL + 1, LATE_LABEL + 2));
    if (drain(copy, client.session(), true)) {
      check.run();
      checks().completeUnless(!setAside.isEmpty(), Excuse.INPUT_SET_ASIDE);
      hit(CoverageProbe.CONSUMER_PROMOTED);
    }
  }

  private void appendNow(SimClient client, FileId file, List<String> newLabels) {
    Slice bytes = records.encode(newLabels);
    for (int at = 0; at < bytes.length(); at += records.size()) {
      run.await(
          append(
              client.session(),
              file,
              bytes.slice(at, records.size()),
              ChunkRequest.AppendRecord.ANY_LENGTH),
          "an append to a promoted copy");
    }
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, TOP);
  }
}
