package io.oncefs.ops.sim.edit;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.UnpublishedChunk;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageCounts;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.tier.Tier;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file system of byte arrays that follows the masters' log. It knows nothing of extents or
 * references: a seal adds the chunk's committed bytes to an array, and each change edits arrays. It
 * reports every result that differs.
 */
final class FileSystemModel {
  static final String ROOT = "/edit";
  static final String QUOTA_DIRECTORY = ROOT + "/quota";
  static final long CHUNK_BYTES = 64 << 10;

  /** A chunk size that a quota can reduce. */
  static final long LARGE_CHUNK_BYTES = 8 * CHUNK_BYTES;

  static final Retention FOREVER = new Retention(0, 0);

  final NavigableMap<String, ModelFile> byPath = new TreeMap<>();
  final Map<String, Retention> directoryRetention = new HashMap<>();

  /** What each transaction appends to every one of its files. */
  final Map<Long, byte[]> staged = new HashMap<>();

  /** The content of each put that has not been applied. */
  final Map<RequestId, byte[]> uploads = new HashMap<>();

  boolean hadQuota;

  private final Map<FileId, ModelFile> byId = new HashMap<>();
  private final Set<ReplicaKey> orphans = new HashSet<>();
  private final Set<String> emptiedPaths = new HashSet<>();
  private final SimCluster cluster;
  private final Consumer<String> anomalies;
  private @Nullable Quota quota;

  /** Whether the target of the latest concat had never had bytes. */
  boolean lastConcatFilledEmptyFile;

  FileSystemModel(SimCluster cluster, Consumer<String> anomalies) {
    this.cluster = cluster;
    this.anomalies = anomalies;
  }

  /**
   * Returns the model of a file that was just found by its path; null if it is in a snapshot that
   * was replaced since.
   */
  @Nullable ModelFile of(FileStatus status) {
    return status.access() == Access.SNAPSHOT ? byPath.get(status.path()) : byId.get(status.file());
  }

  void require(boolean holds, Object... what) {
    if (!holds) {
      anomalies.accept(Stream.of(what).map(String::valueOf).collect(Collectors.joining(" ")));
    }
  }

  /**
   * Returns the action that takes the model back to its present state. Only empty tails may be
   * opened and sealed meanwhile.
   */
  Runnable backUp() {
    Map<ModelFile, Long> tails = new HashMap<>();
    byId.values().forEach(file -> tails.put(file, file.tailBytes));
    return () -> tails.forEach((file, tailBytes) -> file.tailBytes = tailBytes);
  }

  /** Whether a path belongs to the model, and not to another workload. */
  static boolean isModelled(String path) {
    return path.startsWith(ROOT) || path.startsWith(EditWorkload.SNAPSHOTS);
  }

  /** Whether a transaction appends to a file of the model. */
  boolean isModelled(TransactionStatus transaction) {
    return transaction.parts().stream().anyMatch(each -> byId.containsKey(each.target()));
  }

  /** The workload of the tiers checks the policies, and mirrors are outside the model. */
  private static boolean isModelled(MasterRequest.Change change) {
    return !(change instanceof FileChange.SetPolicy)
        && !(change instanceof MirrorChange)
        && !(change instanceof FileChange onPath && !isModelled(onPath.path()));
  }

  void logged(Command command, Outcome outcome) {
    if (command instanceof Command.PublishFile publish) {
      checkReplicas(publish, outcome);
      logged(new Command.Change(publish.put()), outcome);
      return;
    } else if (command instanceof Command.DropOrphans drop) {
      drop.chunks().forEach(each -> orphans.add(new ReplicaKey(drop.store(), each.value())));
    }
    Result result = outcome.result();
    if (result instanceof Result.Decided decided) {
      if (decided.first()) {
        sealed(decided.chunk());
      }
      result = decided.nextTail();
    }
    if (result instanceof Result.Tail tail && tail.opened()) {
      opened(tail.chunk());
    } else if (command instanceof Command.OpenTail open
        && result instanceof Result.Refused refused
        && refused.code() == MasterReply.Failed.Code.QUOTA_EXCEEDED) {
      require(
          freeBytes() < Math.max(CHUNK_BYTES, open.recordBytes()),
          open,
          "was refused despite",
          freeBytes(),
          "free bytes");
    } else if (command instanceof Command.TrimExpired trim) {
      expired(trim);
    } else if (command instanceof Command.DeleteEmptied delete
        && !new Result.Cleared(0).equals(result)) {
      deletedEmptied(delete);
    } else if (command instanceof Command.Change change
        && !outcome.repeated()
        && isModelled(change.change())) {
      if (change.change() instanceof TransactionChange) {
        if (result instanceof Result.Transaction step
            && step.changed()
            && step.status().state() == TransactionStatus.State.COMMITTED
            && isModelled(step.status())) {
          committed(step.status());
        }
      } else if (result instanceof Result.Refused refused) {
        refused(change.change(), refused);
      } else if (result instanceof Result.Entry || result instanceof Result.Deleted) {
        Usage before = usage();
        changed(change.change(), result instanceof Result.Entry entry ? entry.status() : null);
        checkQuota(before, change);
      }
    }
  }

  /** Checks that the replicas of a published chunk are durable, and that none is being deleted. */
  private void checkReplicas(Command.PublishFile publish, Outcome outcome) {
    UnpublishedChunk chunk = publish.chunk();
    List<StoreId> stores = chunk.replicas().stream().map(Candidate::store).toList();
    boolean dropped =
        stores.stream()
            .anyMatch(each -> orphans.contains(new ReplicaKey(each, chunk.id().value())));
    CoverageCounts counts = cluster.coverage().counts();
    if (outcome.repeated()) {
      counts.hit(CoverageProbe.PUT_REPEATED);
    } else if (outcome.result() instanceof Result.Entry) {
      require(!dropped, chunk, "was published after its deletion had been ordered");
      require(
          stores.size() >= publish.put().options().minimumReplicas(),
          chunk,
          "has too few replicas");
      cluster.oracle.logged(chunk.id(), chunk.end(), stores);
      if (stores.size() < publish.put().options().replication()) {
        counts.hit(CoverageProbe.PUT_UNDER_REPLICATED);
      }
    } else if (dropped) {
      counts.hit(CoverageProbe.PUT_TAKEN_FOR_ORPHAN);
    }
  }

  private void put(PutFile put, @Nullable FileStatus status) {
    byte[] bytes = uploads.remove(put.request());
    Condition condition = put.condition();
    require(bytes != null, put, "was applied twice");
    require(condition == null || meets(put.path(), condition), put, "does not meet its condition");
    ModelFile file = new ModelFile();
    if (put.overwrite() && byPath.containsKey(put.path())) {
      replace(put.path(), file);
    }
    if (bytes != null) {
      file.bytes = bytes;
    }
    add(status, file);
  }

  private void committed(TransactionStatus transaction) {
    Usage before = usage();
    byte[] bytes = Objects.requireNonNull(staged.remove(transaction.id()));
    for (TransactionStatus.Part part : transaction.parts()) {
      ModelFile file = Objects.requireNonNull(byId.get(part.target()));
      require(
          !file.gone
              && !file.finished
              && !file.hasOpenTail()
              && file.version() == part.truncations()
              && file.bytes.length == part.offset(),
          part,
          "was committed to a file that could not take it");
      file.append(bytes, 0, bytes.length);
    }
    checkQuota(before, transaction);
  }

  private void opened(ChunkInfo tail) {
    ModelFile file = byId.get(tail.description().file());
    if (file != null) {
      require(
          !file.finished && tail.start() == file.bytes.length,
          "a file of length",
          file.bytes.length,
          file.finished ? "that is finished" : "",
          "got the tail",
          tail);
      Usage before = usage();
      long capacity = tail.description().capacity();
      require(
          isUnderQuota(file)
              ? capacity == CHUNK_BYTES
                  || Limits.CHUNK_OVERFLOW_FACTOR * (capacity - 1) < freeBytes()
              : capacity == file.chunkBytes,
          tail,
          "has the wrong capacity for",
          before,
          "of",
          String.valueOf(quota));
      file.tailBytes = capacity;
      checkQuota(before, tail);
    }
  }

  private void sealed(ChunkInfo chunk) {
    ModelFile file = byId.get(chunk.description().file());
    if (file == null) {
      return;
    }
    file.tailBytes = 0;
    ChunkId id = chunk.description().chunk();
    for (Batch batch : cluster.oracle.sealedBatches(id)) {
      byte[] payload = batch.payload().toBytes();
      int at = 0;
      for (IdempotencyRecord record : batch.records()) {
        if (record.kind() == RecordKind.APPEND) {
          long recordId = ByteBuffer.wrap(payload).getLong(at);
          require(
              record.offset() == file.bytes.length + at,
              record,
              "is not at",
              file.bytes.length + at);
          ModelFile.Placed placed =
              new ModelFile.Placed(id, file.version(), record.offset(), record.length());
          require(
              file.records.put(recordId, placed) == null
                  && file.recordsOf(record.writer()).put(record.sequence(), placed) == null,
              record,
              "was appended twice");
          at += record.length();
        }
      }
      file.append(payload, 0, payload.length);
    }
  }

  /** The entry does nothing if the retention or the file has changed since the leader decided. */
  private void expired(Command.TrimExpired trim) {
    ModelFile file = byId.get(trim.file());
    if (file != null
        && !file.gone
        && file.version() == trim.truncations()
        && trim.retention().equals(limitsOf(file))) {
      Retention retention = trim.retention();
      require(
          retention.maxAgeMillis() > 0
              || (retention.maxBytes() > 0
                  && file.bytes.length - trim.offset() >= retention.maxBytes()),
          trim,
          "leaves too little of",
          file.bytes.length);
      file.firstOffset = Math.max(file.firstOffset, trim.offset());
    }
  }

  private void deletedEmptied(Command.DeleteEmptied delete) {
    ModelFile file = byId.get(delete.file());
    if (file != null) {
      Retention retention = retentionOf(file);
      require(
          retention != null && retention.deletesEmptied(),
          delete,
          "despite",
          String.valueOf(retention));
      require(
          !file.gone && !file.hasOpenTail() && file.firstOffset == file.bytes.length,
          delete,
          "has deleted readable bytes");
      require(file.bytes.length > 0, delete, "has deleted a file that never had bytes");
      file.gone = true;
      byPath.forEach((path, each) -> {
        if (each == file) {
          emptiedPaths.add(path);
        }
      });
      byPath.values().remove(file);
      cluster.coverage().counts().hit(CoverageProbe.EMPTIED_FILE_DELETED);
    }
  }

  /** Returns the paths that a retention has deleted since the last call. */
  Set<String> takeEmptiedPaths() {
    Set<String> paths = Set.copyOf(emptiedPaths);
    emptiedPaths.clear();
    return paths;
  }

  private @Nullable Retention limitsOf(ModelFile file) {
    Retention retention = retentionOf(file);
    return retention == null ? null : retention.limits();
  }

  @Nullable Retention retentionOf(ModelFile file) {
    if (file.retention != null || file.inSnapshot) {
      return file.retention;
    }
    return byPath.entrySet().stream()
        .filter(each -> each.getValue() == file)
        .findAny()
        .map(each ->
            directoryRetention.get(each.getKey().substring(0, each.getKey().lastIndexOf('/'))))
        .orElse(null);
  }

  private ModelFile at(String path) {
    return Objects.requireNonNull(
        byPath.get(path), () -> "a change of " + path + " succeeded, but it does not exist");
  }

  private ModelFile changing(String path) {
    ModelFile file = at(path);
    require(!file.inSnapshot, path, "is in a snapshot but was changed");
    return file;
  }

  private ModelFile sealedAndWritable(String path) {
    ModelFile file = changing(path);
    require(
        !file.hasOpenTail() && !file.finished, path, "was changed although it is open or finished");
    return file;
  }

  private void add(@Nullable FileStatus status, ModelFile file) {
    Objects.requireNonNull(status);
    require(byPath.put(status.path(), file) == null, status.path(), "was created twice");
    byId.put(status.file(), file);
    file.chunkBytes = status.options().chunkBytes();
  }

  private void remove(String path) {
    changing(path).gone = true;
    byPath.remove(path);
  }

  /**
   * Removes the file at a path. From level 9 on, its successor takes over a retention that keeps no
   * less than the directory's.
   */
  private void replace(String path, ModelFile successor) {
    Retention own = at(path).retention;
    Retention inherited =
        directoryRetention.getOrDefault(path.substring(0, path.lastIndexOf('/')), FOREVER);
    if (own != null
        && successor.retention == null
        && isAtLeast(own.maxAgeMillis(), inherited.maxAgeMillis())
        && isAtLeast(own.maxBytes(), inherited.maxBytes())) {
      successor.retention = own;
    }
    remove(path);
  }

  /** Compares limits, of which 0 means none. */
  private static boolean isAtLeast(long limit, long other) {
    return limit == 0 || (other > 0 && limit >= other);
  }

  private void move(String from, String to) {
    ModelFile moving = changing(from);
    if (!from.equals(to)) {
      if (byPath.containsKey(to)) {
        replace(to, moving);
      }
      byPath.remove(from);
      byPath.put(to, moving);
    }
  }

  private void changed(MasterRequest.Change change, @Nullable FileStatus status) {
    switch (change) {
      case CreateWithAttributes _ -> add(status, new ModelFile());
      case PutFile put -> put(put, status);
      case Truncate truncate -> {
        ModelFile file = sealedAndWritable(truncate.path());
        require(
            truncate.length() >= file.firstOffset && truncate.length() <= file.bytes.length,
            change,
            "is out of range");
        file.truncate(truncate.length());
      }
      case Trim trim -> {
        ModelFile file = changing(trim.path());
        require(trim.offset() <= file.bytes.length, change, "is out of range");
        file.firstOffset = Math.max(file.firstOffset, trim.offset());
      }
      case Concat concat -> concat(concat);
      case Clone clone -> {
        ModelFile source = at(clone.source());
        require(
            source.observe(Objects.requireNonNull(status).sealedLength()),
            clone.source(),
            "has an impossible length in",
            status);
        require(!source.hasOpenTail(), change, "left out an open tail");
        add(status, source.cloned());
      }
      case CreateSnapshot snapshot ->
          below(snapshot.source())
              .forEach((path, file) ->
                  byPath.put(
                      snapshot.path() + path.substring(snapshot.source().length()),
                      file.snapshot(cluster.scheduler.nowNanos())));
      case DeleteSnapshot snapshot -> {
        Map<String, ModelFile> files = below(snapshot.path());
        files.values().forEach(file -> file.gone = true);
        byPath.keySet().removeAll(files.keySet());
      }
      case SetRetention set -> {
        if (byPath.containsKey(set.path())) {
          changing(set.path()).retention = set.retention();
        } else {
          directoryRetention.compute(set.path(), (path, old) -> set.retention());
        }
      }
      case SetQuota set -> {
        quota = set.quota();
        hadQuota |= quota != null;
      }
      case DeleteIf delete -> {
        require(meets(delete.path(), delete.condition()), change, "does not meet its condition");
        remove(delete.path());
      }
      case ReplaceIf replace -> {
        require(meets(replace.path(), replace.condition()), change, "does not meet its condition");
        move(replace.source(), replace.path());
      }
      case MasterRequest.Rename rename when rename.from().startsWith(ROOT) ->
          move(rename.from(), rename.to());
      default -> {}
    }
    ModelFile file = status == null ? null : byId.get(status.file());
    if (status != null && file != null) {
      require(
          status.sealedLength() == file.bytes.length && status.firstOffset() == file.firstOffset,
          change,
          "left",
          status,
          "instead of the bytes from",
          file.firstOffset,
          "to",
          file.bytes.length);
    }
  }

  private void concat(Concat concat) {
    if (concat.sources().isEmpty() && at(concat.path()).finished) {
      return;
    }
    ModelFile target = sealedAndWritable(concat.path());
    lastConcatFilledEmptyFile = target.bytes.length == 0;
    for (String path : concat.sources()) {
      ModelFile source = at(path);
      require(!source.hasOpenTail(), concat, "left out an open tail");
      target.append(source.bytes, (int) source.firstOffset, source.bytes.length);
      remove(path);
    }
    target.finished = concat.finish();
  }

  private boolean meets(String path, Condition condition) {
    ModelFile file = byPath.get(path);
    return file != null
        && file == byId.get(condition.file())
        && (condition.length() == Condition.ANY_LENGTH
            || (!file.hasOpenTail() && file.bytes.length == condition.length()));
  }

  /** Checks the refusals whose reason the model knows. */
  private void refused(MasterRequest.Change change, Result.Refused refused) {
    ModelFile file = change instanceof FileChange onFile ? byPath.get(onFile.path()) : null;
    boolean justified =
        switch (refused.code()) {
          case FINISHED -> file != null && file.finished;
          case QUOTA_EXCEEDED -> quota != null;
          case ALREADY_EXISTS ->
              !(change instanceof PutFile put) || (file != null && !put.overwrite());
          case PRECONDITION_FAILED ->
              (change instanceof PutFile put
                      && put.condition() != null
                      && !meets(put.path(), put.condition()))
                  || (change instanceof DeleteIf delete
                      && !meets(delete.path(), delete.condition()))
                  || (change instanceof ReplaceIf replace
                      && !meets(replace.path(), replace.condition()));
          case INVALID ->
              file == null
                  || (change instanceof Concat concat && wouldDecrypt(concat))
                  || (change instanceof Truncate truncate
                      && (truncate.length() < file.firstOffset
                          || (!file.hasOpenTail() && truncate.length() > file.bytes.length)))
                  || (change instanceof Trim trim
                      && !file.hasOpenTail()
                      && trim.offset() > file.bytes.length);
          default -> true;
        };
    require(justified, change, "was refused without reason:", refused);
  }

  /** Whether a source has a key, while the policy of the target has a tier but no key. */
  private boolean wouldDecrypt(Concat concat) {
    Policy target = policyOf(concat.path());
    return !concat.finish()
        && target.key().isEmpty()
        && !target.tier().equals(Tier.REPLICATED)
        && concat.sources().stream().anyMatch(each -> !policyOf(each).key().isEmpty());
  }

  private Policy policyOf(String path) {
    return cluster.read(rows -> {
      FileRow file = new FileTree(rows).walk(new FilePath(path)).found();
      PropertyIndex.AppliedPolicy applied =
          file == null ? null : new PropertyIndex(rows).policy(file);
      return applied == null ? new Policy(Tier.REPLICATED, 0) : applied.policy();
    });
  }

  private Map<String, ModelFile> below(String directory) {
    return new TreeMap<>(byPath.subMap(directory + "/", directory + "0"));
  }

  Usage usage() {
    Map<String, ModelFile> files = below(QUOTA_DIRECTORY);
    return new Usage(
        files.size(), files.values().stream().mapToLong(ModelFile::chargedBytes).sum());
  }

  private boolean isUnderQuota(ModelFile file) {
    return quota != null && below(QUOTA_DIRECTORY).containsValue(file);
  }

  private long freeBytes() {
    return quota == null ? Quota.UNLIMITED : quota.bytes() - usage().bytes();
  }

  private void checkQuota(Usage before, Object cause) {
    Usage now = usage();
    require(
        quota == null
            || (now.names() <= Math.max(before.names(), quota.names())
                && now.bytes() <= Math.max(before.bytes(), quota.bytes())),
        cause,
        "raised the usage to",
        now,
        "beyond",
        String.valueOf(quota));
  }
}
