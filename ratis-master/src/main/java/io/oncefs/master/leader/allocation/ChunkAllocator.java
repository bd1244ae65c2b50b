package io.oncefs.master.leader.allocation;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.Tails;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.policy.Placement;
import io.oncefs.master.policy.PlacementAffinity;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileStatus.Access;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.OpenTail;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final long TELL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Files that are appended to faster are to be spread over the servers as they go on. */
  private static final long QUIET_BYTES_PER_SECOND_MAX = 1 << 20;

  private final Proposer proposer;
  private final TableViews views;
  private final ServerLoad sites;
  private final ChunkCalls calls;
  private final Clock clock;
  private final MasterMetrics metrics;
  private final TailBackoff backoff = new TailBackoff();

  /** Files that get no new tail for the moment, with the number of changes that wait for each. */
  private final Map<FileId, Integer> held = new HashMap<>();

  public ChunkAllocator(
      Proposer proposer,
      TableViews views,
      ServerLoad sites,
      ChunkCalls calls,
      Clock clock,
      MasterMetrics metrics) {
    this.proposer = proposer;
    this.views = views;
    this.sites = sites;
    this.calls = calls;
    this.clock = clock;
    this.metrics = metrics;
  }

  /** Opens the file's next tail if its last chunk is the one named. */
  public void open(OpenTail request, Consumer<ProposalResult> answer) {
    Id128 beside = request.beside();
    PlacementAffinity company =
        beside == null ? PlacementAffinity.none() : PlacementAffinity.of(beside);
    open(request.file(), request.predecessor(), company, answer);
  }

  private void open(
      FileId id,
      @Nullable ChunkId predecessor,
      PlacementAffinity company,
      Consumer<ProposalResult> answer) {
    FileRow file = file(id);
    List<Candidate> candidates =
        file == null ? List.of() : candidates(file, List.of(), null, company);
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
        new Command.OpenTail(id, predecessor, candidates),
        applied -> {
          if (applied instanceof ProposalResult.Applied done
              && done.result() instanceof Result.Tail tail
              && tail.opened()) {
            opened(tail.chunk());
          }
          answer.accept(applied);
        });
  }

  /** Opens or finds the tail behind whatever the last chunk is; null if there is none to be had. */
  public void openAny(FileId id, Consumer<@Nullable ChunkInfo> then) {
    FileRow file = file(id);
    ChunkId last = file == null ? null : file.lastChunk();
    ChunkRow row = last == null ? null : views.look(rows -> new ChunkIndex(rows).row(last));
    open(
        id,
        last,
        row == null || row.replicas().isEmpty()
            ? PlacementAffinity.none()
            : PlacementAffinity.after(stores(row)),
        answer ->
            then.accept(
                answer instanceof ProposalResult.Applied done
                        && done.result() instanceof Result.Tail tail
                    ? tail.chunk()
                    : null));
  }

  private static List<StoreId> stores(ChunkRow chunk) {
    return chunk.replicas().stream().map(Replica::store).toList();
  }

  /** What speaks against logging anything, as far as this node can tell; asking again may help. */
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
              + " failed to open; retrying in "
              + TimeUnit.NANOSECONDS.toMillis(wait)
              + " ms; see `oncefs cluster status`");
    }
    return candidates < file.options().minimumReplicas()
        ? Tails.tooFew(file, candidates, withoutRoom(file.options().chunkBytes()))
        : null;
  }

  private String withoutRoom(long chunkBytes) {
    long full = views.look(sites::live).stream().filter(each -> !each.hasRoom(chunkBytes)).count();
    return full == 0
        ? ""
        : ", "
            + full
            + " lack space (a new chunk of this file needs "
            + Placement.wantedBytes(chunkBytes)
            + " bytes free); `oncefs trash empty` frees the space of deleted files";
  }

  private @Nullable FileRow file(FileId id) {
    return views.look(rows -> new FileTree(rows).row(id));
  }

  private List<Candidate> candidates(
      FileRow file,
      List<StoreId> from,
      Placement.@Nullable Before before,
      PlacementAffinity company) {
    var options = file.options();
    var wish =
        new Placement.Wish(
            options.replication(),
            options.minimumReplicas(),
            options.chunkBytes(),
            before,
            company);
    return views.look(rows -> sites.choose(rows, file.id(), from, wish));
  }

  /**
   * Chooses servers for a tail that is opened together with a seal; null if it should wait. After
   * trouble, and for a quiet file, the tail stays on the same servers as far as possible.
   *
   * @param bytesPerSecond how fast the chunk was filled; 0 if unknown
   */
  public @Nullable List<Candidate> nextTail(
      ChunkRow chunk, boolean misfired, SealReason reason, long bytesPerSecond) {
    FileRow file = file(chunk.file());
    if (file == null
        || held.containsKey(file.id())
        || (misfired && backoff.hasFailed(chunk.file()))) {
      return null;
    }
    boolean trouble = reason != SealReason.CHUNK_FULL;
    boolean quiet = bytesPerSecond > 0 && bytesPerSecond <= QUIET_BYTES_PER_SECOND_MAX;
    List<StoreId> from = stores(chunk);
    var before = new Placement.Before(from.get(0), trouble);
    return candidates(
        file,
        from,
        before,
        trouble || quiet ? PlacementAffinity.after(from) : PlacementAffinity.none());
  }

  /** A chunk was sealed: whether it held anything says how soon the next may follow. */
  public void sealed(ChunkInfo chunk) {
    var at = chunk.sealedAt();
    FileId file = chunk.description().file();
    sites.sealed(
        chunk.description().chunk(),
        chunk.description().replicas().stream().map(ReplicaLocation::store).toList());
    if (at != null && at.lsn() == 0) {
      backoff.failed(file, clock.nanos());
    } else {
      backoff.succeeded(file);
    }
  }

  /** Tells the primary of its chunk. If that fails it asks itself, when the first client comes. */
  public void opened(ChunkInfo tail) {
    ChunkDescription chunk = tail.description();
    sites.opened(
        chunk.file(),
        chunk.chunk(),
        chunk.replicas().stream().map(ReplicaLocation::store).toList());
    FileRow file = file(chunk.file());
    metrics.tailOpened(file == null || chunk.replicas().size() >= file.options().replication());
    calls.call(
        chunk.primary().destination(),
        new ChunkRequest.OpenChunk(chunk),
        TELL_TIMEOUT_NANOS,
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
    return () -> held.computeIfPresent(file, (unused, count) -> count == 1 ? null : count - 1);
  }

  public void end() {
    backoff.clear();
  }
}
