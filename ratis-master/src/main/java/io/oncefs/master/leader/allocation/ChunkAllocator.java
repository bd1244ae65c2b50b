package io.oncefs.master.leader.allocation;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.common.Printable;
import io.oncefs.common.RecentlyUsed;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.TailCapacities;
import io.oncefs.master.core.chunks.Tails;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.policy.Placement;
import io.oncefs.master.policy.PlacementAffinity;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.OpenTail;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens new tails on the leader: it chooses the chunkservers, proposes the chunk, and notifies the
 * primary.
 */
public final class ChunkAllocator {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkAllocator.class);
  private static final long NOTIFY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * A file that is appended to faster than this gets its next tail on the least loaded
   * chunkservers.
   */
  private static final long QUIET_BYTES_PER_SECOND_MAX = 1 << 20;

  private static final int WRITER_RACKS_MAX = 100_000;
  private static final int UNKNOWN_RACKS_MAX = 100;

  private final Proposer proposer;
  private final TableViews views;
  private final ServerLoad serverLoad;
  private final ChunkCalls calls;
  private final Clock clock;
  private final MasterMetrics metrics;
  private final TailBackoff backoff = new TailBackoff();
  private final WaitingRecords waitingRecords = new WaitingRecords();

  /**
   * The rack that a writer of each file has named last. Most tails are requested by the previous
   * primary, which does not know it. A writer names it again when it finds a tail elsewhere.
   */
  private final Map<FileId, String> writerRacks = RecentlyUsed.map(WRITER_RACKS_MAX);

  /** The racks without a chunkserver that the log has already warned of. */
  private final Set<String> unknownRacks = new HashSet<>();

  /** Files that get no new tail for the moment, with the number of changes that wait for each. */
  private final Map<FileId, Integer> held = new HashMap<>();

  public ChunkAllocator(
      Proposer proposer,
      TableViews views,
      ServerLoad serverLoad,
      ChunkCalls calls,
      Clock clock,
      MasterMetrics metrics) {
    this.proposer = proposer;
    this.views = views;
    this.serverLoad = serverLoad;
    this.calls = calls;
    this.clock = clock;
    this.metrics = metrics;
  }

  private void rememberRack(FileId file, String rack) {
    if (views.read(views::serverList).hasRack(rack)) {
      writerRacks.put(file, rack);
    } else if (unknownRacks.size() < UNKNOWN_RACKS_MAX && unknownRacks.add(rack)) {
      LOG.warn(
          "a client has oncefs.client.rack = {}, but no chunkserver is in that rack",
          Printable.excerpt(rack));
    }
  }

  /** Opens the file's next tail if its last chunk is the one named. */
  public void open(OpenTail request, Consumer<ProposalResult> answer) {
    if (!request.rack().isEmpty()) {
      rememberRack(request.file(), request.rack());
    }
    Id128 client = request.beside();
    PlacementAffinity affinity =
        client == null ? PlacementAffinity.none() : PlacementAffinity.of(client);
    open(
        request.file(),
        request.predecessor(),
        affinity,
        result -> {
          if (result instanceof ProposalResult.Applied done
              && done.result() instanceof Result.Refused refused
              && refused.code() == Code.QUOTA_EXCEEDED) {
            // The writer has its answer. A smaller record may still fit.
            waitingRecords.remove(request.file());
          }
          answer.accept(result);
        });
  }

  /**
   * Has the file's next tail opened with room for a record, or refused if a quota has no such room.
   * Writers do not say what they want to append, so the primary of the previous tail does.
   */
  public void expectRecord(FileId id, int bytes) {
    FileRow file = bytes > Limits.CHUNK_BYTES_MIN ? file(id) : null;
    if (file != null && views.read(rows -> new TailCapacities(rows).isLimited(file))) {
      waitingRecords.add(id, bytes, clock.nanos());
    }
  }

  private void open(
      FileId id,
      @Nullable ChunkId predecessor,
      PlacementAffinity affinity,
      Consumer<ProposalResult> answer) {
    FileRow file = file(id);
    List<Candidate> candidates =
        file == null ? List.of() : candidates(file, List.of(), null, affinity);
    if (file != null
        && !file.openTail()
        && !file.directory()
        && file.edits().access() == Access.WRITABLE) {
      Result.Refused refusal = refusal(file, candidates.size());
      if (refusal != null) {
        answer.accept(new ProposalResult.Applied(refusal, false));
        return;
      }
    }
    proposer.propose(
        new Command.OpenTail(id, predecessor, candidates, waitingRecords.bytes(id, clock.nanos())),
        applied -> {
          if (applied instanceof ProposalResult.Applied done
              && done.result() instanceof Result.Tail tail
              && tail.opened()) {
            opened(tail.chunk());
          }
          answer.accept(applied);
        });
  }

  /**
   * Returns the file's tail to the callback, opening one if necessary. The result is null if none
   * can be opened.
   */
  public void openAny(FileId id, Consumer<@Nullable ChunkInfo> callback) {
    FileRow file = file(id);
    ChunkId last = file == null ? null : file.lastChunk();
    ChunkRow row = last == null ? null : views.read(rows -> new ChunkIndex(rows).row(last));
    open(
        id,
        last,
        row == null || row.replicas().isEmpty()
            ? PlacementAffinity.none()
            : PlacementAffinity.after(stores(row)),
        answer ->
            callback.accept(
                answer instanceof ProposalResult.Applied done
                        && done.result() instanceof Result.Tail tail
                    ? tail.chunk()
                    : null));
  }

  /** Opens the chunk that takes over the writer table of a finished file, and then runs a task. */
  public void handOverWriters(FileRow file, Runnable then) {
    List<Candidate> candidates = candidates(file, List.of(), null, PlacementAffinity.none());
    if (candidates.size() < file.options().minimumReplicas()) {
      then.run();
      return;
    }
    proposer.propose(
        new Command.HandOverWriters(file.id(), candidates),
        answer -> {
          if (answer instanceof ProposalResult.Applied done
              && done.result() instanceof Result.Tail tail) {
            opened(tail.chunk());
          }
          then.run();
        });
  }

  private static List<StoreId> stores(ChunkRow chunk) {
    return chunk.replicas().stream().map(Replica::store).toList();
  }

  /**
   * Returns the reason why no tail should be proposed now; null if one can be. A retry may succeed.
   */
  private Result.@Nullable Refused refusal(FileRow file, int candidates) {
    if (held.containsKey(file.id())) {
      return new Result.Refused(Code.UNAVAILABLE, "another operation is changing " + file.id());
    }

    long wait = backoff.waitNanos(file.id(), clock.nanos());
    if (wait > 0) {
      return new Result.Refused(
          Code.UNAVAILABLE,
          "the last chunks of "
              + file.id()
              + " failed to open, because their chunkservers did not answer or have used up"
              + " oncefs.chunkserver.writer-table-bytes; retrying in "
              + TimeUnit.NANOSECONDS.toMillis(wait)
              + " ms; see `oncefs cluster health`");
    }
    return candidates < file.options().minimumReplicas()
        ? Tails.tooFewServers(file, candidates, describeFullServers(file.options().chunkBytes()))
        : null;
  }

  /** Chooses chunkservers for the sealed chunk of a small file. They may be fewer than it needs. */
  public List<ReplicaLocation> placeSealed(FileOptions options) {
    return views.read(rows -> {
      Registry registry = new Registry(rows);
      return serverLoad.chooseForSealed(rows, options).stream()
          .map(each -> registry.locate(new Replica(each.store(), each.generation())))
          .toList();
    });
  }

  /** Says how many chunkservers lack space, starting with a comma. It is empty if none does. */
  public String describeFullServers(long chunkBytes) {
    long full =
        views.read(serverLoad::live).stream().filter(each -> !each.hasRoom(chunkBytes)).count();
    return full == 0
        ? ""
        : ", "
            + full
            + " lack space (a new chunk of this file needs "
            + Placement.wantedBytes(chunkBytes)
            + " bytes free); `oncefs trash empty` frees the space of deleted files";
  }

  private @Nullable FileRow file(FileId id) {
    return views.read(rows -> new FileTree(rows).row(id));
  }

  private List<Candidate> candidates(
      FileRow file,
      List<StoreId> from,
      Placement.@Nullable PreviousChunk previous,
      PlacementAffinity affinity) {
    var options = file.options();
    var request =
        new Placement.Request(
            options.replication(),
            options.minimumReplicas(),
            options.chunkBytes(),
            previous,
            affinity,
            writerRacks.getOrDefault(file.id(), ""));
    return views.read(rows -> serverLoad.choose(rows, file.id(), from, request));
  }

  /**
   * Chooses chunkservers for a tail that is opened together with a seal, or returns null if the
   * tail should wait. After a failure, and for a quiet file, the tail stays on the same
   * chunkservers as far as possible.
   *
   * @param bytesPerSecond how fast the chunk was filled; 0 if unknown
   */
  public @Nullable List<Candidate> nextTail(
      ChunkRow chunk, boolean neverStarted, SealReason reason, long bytesPerSecond) {
    FileRow file = file(chunk.file());
    if (file == null
        || held.containsKey(file.id())
        || waitingRecords.bytes(file.id(), clock.nanos()) > 0
        || (neverStarted && backoff.hasFailed(chunk.file()))) {
      return null;
    }
    boolean afterFailure = reason != SealReason.CHUNK_FULL;
    boolean quiet = bytesPerSecond > 0 && bytesPerSecond <= QUIET_BYTES_PER_SECOND_MAX;
    List<StoreId> from = stores(chunk);
    // The writer's rack may have no other chunkserver, so its primary is left only for a fault.
    boolean staysInRack =
        writerRacks.containsKey(file.id())
            && (reason == SealReason.REQUESTED || reason == SealReason.UNDER_REPLICATED);
    var previous = new Placement.PreviousChunk(from.get(0), afterFailure && !staysInRack);
    return candidates(
        file,
        from,
        previous,
        afterFailure || quiet ? PlacementAffinity.after(from) : PlacementAffinity.none());
  }

  /**
   * Updates the load after a seal. If the chunk never started, the file's next tail is subject to
   * backoff.
   */
  public void sealed(ChunkInfo chunk) {
    var at = chunk.sealedAt();
    FileId file = chunk.description().file();
    serverLoad.sealed(
        chunk.description().chunk(),
        chunk.description().replicas().stream().map(ReplicaLocation::store).toList());
    if (at != null && at.lsn() == 0) {
      backoff.failed(file, clock.nanos());
    } else {
      backoff.succeeded(file);
    }
  }

  /**
   * Notifies the primary of its new chunk. If that fails, the primary asks a master when the first
   * client arrives.
   */
  public void opened(ChunkInfo tail) {
    ChunkDescription chunk = tail.description();
    waitingRecords.remove(chunk.file());
    serverLoad.opened(
        chunk.file(),
        chunk.chunk(),
        chunk.replicas().stream().map(ReplicaLocation::store).toList());
    FileRow file = file(chunk.file());
    metrics.tailOpened(file == null || chunk.replicas().size() >= file.options().replication());
    calls.call(
        chunk.primary().destination(),
        new ChunkRequest.OpenChunk(chunk),
        NOTIFY_TIMEOUT_NANOS,
        CallListener.of(
            reply -> LOG.debug("notified {} of {}: {}", chunk.primary(), chunk.chunk(), reply),
            (failure, detail) ->
                LOG.debug(
                    "could not notify {} of {}: {}", chunk.primary(), chunk.chunk(), failure)));
  }

  /**
   * Opens no tail of the file until the returned action is run. Otherwise a busy writer could keep
   * a change that needs a sealed file waiting forever. Safety does not depend on it.
   */
  public Runnable hold(FileId file) {
    held.merge(file, 1, Integer::sum);
    return () -> held.computeIfPresent(file, (_, count) -> count == 1 ? null : count - 1);
  }

  public void end() {
    backoff.clear();
    waitingRecords.clear();
  }
}
