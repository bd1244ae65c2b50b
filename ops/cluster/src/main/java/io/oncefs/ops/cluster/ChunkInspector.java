package io.oncefs.ops.cluster;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.client.session.master.FloorCheck;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcChunkCalls;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries the masters about chunks, and individual chunkservers about their replicas. All calls
 * block.
 */
public final class ChunkInspector implements AutoCloseable {
  private static final Duration REPLICA_TIMEOUT = Duration.ofMinutes(5);

  private static final Comparator<ChunkInfo> FILE_ORDER =
      Comparator.comparingLong(ChunkInfo::start).thenComparing(each -> each.description().chunk());

  private final ClusterSession session;
  private final ChunkCalls chunkCalls;
  private final Runnable disconnect;

  /**
   * Uses an existing session.
   *
   * @param disconnect runs after the session is closed
   */
  public ChunkInspector(ClusterSession session, ChunkCalls chunkCalls, Runnable disconnect) {
    this.session = session;
    this.chunkCalls = chunkCalls;
    this.disconnect = disconnect;
  }

  /**
   * Connects to a cluster.
   *
   * @param masters the masters' addresses, as host:port
   */
  public static ChunkInspector connect(List<String> masters, Credentials credentials) {
    return connect(masters, credentials, problem -> {});
  }

  /**
   * Connects to a cluster.
   *
   * @param stalled receives the reason when the masters are slow to answer; must not block
   */
  public static ChunkInspector connect(
      List<String> masters, Credentials credentials, Consumer<String> stalled) {
    RealHost host = new RealHost(new HaltOnFault());
    Network network = Network.open(host, credentials);
    GrpcChunkCalls chunkCalls = new GrpcChunkCalls(network);
    GrpcMasterCalls masterCalls = new GrpcMasterCalls(network);
    SessionEvents events =
        new SessionEvents() {
          @Override
          public void stalled(String problem) {
            stalled.accept(problem);
          }
        };
    ClusterSession session =
        new ClusterSession(
            host,
            chunkCalls,
            new FloorCheck(masterCalls),
            masters,
            SessionSettings.DEFAULT,
            events);
    return new ChunkInspector(
        session,
        chunkCalls,
        () -> {
          chunkCalls.close();
          masterCalls.close();
          network.close();
        });
  }

  /** A request to the masters failed. */
  public static final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    Failed(Failure failure) {
      super(failure.message());
      this.failure = failure;
    }

    public Failure failure() {
      return failure;
    }
  }

  public FileStatus stat(String path) throws Failed, InterruptedException {
    return call(new MasterRequest.Stat(path), MasterReply.Status.class).status();
  }

  /** Visits every entry of a directory. */
  public void forEachEntry(String path, Visitor<FileStatus> visitor)
      throws Failed, InterruptedException {
    String after = "";
    boolean complete = false;
    while (!complete) {
      MasterReply.Page page =
          call(
              new MasterRequest.ListDirectory(path, after, Limits.PAGE_MAX),
              MasterReply.Page.class);
      for (FileStatus each : page.entries()) {
        visitor.visit(each);
        after = each.path().substring(each.path().lastIndexOf('/') + 1);
      }
      complete = page.complete() || page.entries().isEmpty();
    }
  }

  /** Receives items one at a time, because there may be too many to hold in memory. */
  public interface Visitor<T> {
    void visit(T each) throws Failed, InterruptedException;
  }

  /** Receives the extents of a file, each with the layout that was read together with it. */
  public interface ExtentVisitor {
    void visit(ChunkInfo extent, FileLayout layout) throws Failed, InterruptedException;
  }

  /** Visits the readable extents of a file in order, also while it is in the trash. */
  public void forEachExtent(FileId file, ExtentVisitor visitor)
      throws Failed, InterruptedException {
    forEachExtent(from -> chunks(file, from, Limits.PAGE_MAX), visitor);
  }

  /**
   * Like {@link #forEachExtent}, without the layout. A chunk appears once for each extent that
   * refers to it.
   */
  public void forEachChunk(FileId file, Visitor<ChunkInfo> visitor)
      throws Failed, InterruptedException {
    forEachExtent(file, (extent, layout) -> visitor.visit(extent));
  }

  /** Fetches a page of a file's chunks, starting with the one that covers an offset. */
  interface ChunkPages {
    MasterReply.Chunks from(long offset) throws Failed, InterruptedException;
  }

  /** Visits the extents of all pages. Each page repeats the last extent of the previous one. */
  static void forEachExtent(ChunkPages pages, ExtentVisitor visitor)
      throws Failed, InterruptedException {
    ChunkInfo last = null;
    boolean complete = false;
    while (!complete) {
      MasterReply.Chunks page = pages.from(last == null ? 0 : last.start());
      FileLayout layout = page.layoutOrPlain();
      complete = true;
      for (ChunkInfo each : page.chunks()) {
        if (last == null || FILE_ORDER.compare(each, last) > 0) {
          last = each;
          complete = page.complete();
          ChunkInfo readable = readablePart(each, layout.firstOffset());
          if (readable != null) {
            visitor.visit(readable, layout);
          }
        }
      }
    }
  }

  /** Returns the part of an extent that is not trimmed; null if there is none. */
  private static @Nullable ChunkInfo readablePart(ChunkInfo extent, long firstOffset) {
    long trimmed = firstOffset - extent.start();
    if (trimmed <= 0) {
      return extent;
    }
    return extent.end() <= firstOffset
        ? null
        : new ChunkInfo(
            extent.description(),
            extent.sealedAt(),
            new ChunkInfo.Extent(
                firstOffset, extent.offsetInChunk() + trimmed, extent.end() - firstOffset),
            extent.tier(),
            List.of(),
            null,
            List.of());
  }

  /**
   * Returns the extent that covers the offset, or else the nearest one; empty if the file has none.
   */
  public Optional<ChunkInfo> chunkAt(FileId file, long offset) throws Failed, InterruptedException {
    MasterReply.Chunks page = chunks(file, offset, 1);
    return page.chunks().stream()
        .findFirst()
        .map(each -> readablePart(each, page.layoutOrPlain().firstOffset()));
  }

  private MasterReply.Chunks chunks(FileId file, long from, int max)
      throws Failed, InterruptedException {
    return call(new MasterRequest.ListChunks(file, from, max, true), MasterReply.Chunks.class);
  }

  public ChunkInfo describe(ChunkId chunk) throws Failed, InterruptedException {
    return call(new MasterRequest.DescribeChunk(chunk), MasterReply.Chunk.class).chunk();
  }

  /** Reports a damaged replica to the leader. */
  public void report(ChunkId chunk, StoreId store) throws Failed, InterruptedException {
    call(new MasterRequest.ReportDamage(chunk, store), MasterReply.Noted.class);
  }

  /** Sets the admin state of a chunkserver. */
  public void setAdminState(StoreId store, AdminState duty, Duration duration)
      throws Failed, InterruptedException {
    call(new MasterRequest.AssignDuty(store, duty, duration.toMillis()), MasterReply.Noted.class);
  }

  /** Enables or disables the moving of replicas to other racks and emptier servers. */
  public void setBalancing(boolean enabled) throws Failed, InterruptedException {
    call(new MasterRequest.SwitchBalancing(enabled), MasterReply.Noted.class);
  }

  /** Raises the cluster to at least this level. */
  public void raiseFeatureLevel(FeatureLevel level) throws Failed, InterruptedException {
    call(new MasterRequest.RaiseFeatureLevel(level), MasterReply.Noted.class);
  }

  public MasterReply.Tiers tiers() throws Failed, InterruptedException {
    return call(new MasterRequest.ListTiers(), MasterReply.Tiers.class);
  }

  public void changeTier(Function<RequestId, MasterRequest.Change> change)
      throws Failed, InterruptedException {
    try {
      session.change(change, MasterReply.Deleted.class).get();
    } catch (ExecutionException failed) {
      throw new Failed(OperationFailed.failureOf(failed));
    }
  }

  /**
   * Yields where the image of a chunk is, or nothing if it has none or the masters do not answer.
   */
  public CompletableFuture<Optional<ImageLocation>> locateImage(ChunkId chunk) {
    return session
        .ask(new MasterRequest.LocateImage(chunk), MasterReply.Image.class)
        .thenApply(image -> Optional.of(image.location()))
        .exceptionally(failed -> Optional.empty());
  }

  /**
   * Has a chunkserver download the image of a chunk and compare it with the seal. The future never
   * fails.
   */
  public CompletableFuture<ChunkReply> verifyImage(ReplicaLocation server, ChunkId chunk) {
    return callAboutImage(server, chunk, ChunkRequest.VerifyImage::new);
  }

  /** Like {@link #verifyImage}, but only the image's index is read. */
  public CompletableFuture<ChunkReply> describeImage(ReplicaLocation server, ChunkId chunk) {
    return callAboutImage(server, chunk, ChunkRequest.DescribeImage::new);
  }

  private CompletableFuture<ChunkReply> callAboutImage(
      ReplicaLocation server, ChunkId chunk, Function<ImageLocation, ChunkRequest> request) {
    return session
        .ask(new MasterRequest.LocateImage(chunk), MasterReply.Image.class)
        .thenCompose(image -> callUntilDone(server, request.apply(image.location())))
        .exceptionally(failed ->
            new Refused(Refused.Code.UNAVAILABLE, 0, OperationFailed.failureOf(failed).message()));
  }

  private CompletableFuture<ChunkReply> callUntilDone(
      ReplicaLocation server, ChunkRequest request) {
    return callAsync(server, request)
        .thenCompose(reply ->
            reply instanceof Refused refused && refused.code() == Refused.Code.IN_HAND
                ? callUntilDone(server, request)
                : CompletableFuture.completedFuture(reply));
  }

  private <R extends MasterReply> R call(MasterRequest request, Class<R> expected)
      throws Failed, InterruptedException {
    try {
      return session.ask(request, expected).get();
    } catch (ExecutionException failed) {
      throw new Failed(OperationFailed.failureOf(failed));
    }
  }

  /**
   * Sends a request to a replica's server. The reply is UNAVAILABLE if the server does not answer.
   */
  public ChunkReply call(ReplicaLocation replica, ChunkRequest request)
      throws InterruptedException {
    try {
      return callAsync(replica, request).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Sends a request to a replica's server without waiting. The future never fails. */
  public CompletableFuture<ChunkReply> callAsync(ReplicaLocation replica, ChunkRequest request) {
    CompletableFuture<ChunkReply> reply = new CompletableFuture<>();
    chunkCalls.call(
        replica.destination(),
        request,
        REPLICA_TIMEOUT.toNanos(),
        CallListener.of(
            reply::complete,
            (failure, detail) ->
                reply.complete(
                    new Refused(Refused.Code.UNAVAILABLE, 0, failure.describe(detail)))));
    return reply;
  }

  @Override
  public void close() {
    session.close();
    disconnect.run();
  }

  /** Tells the leader that a gateway runs. */
  public void announce(MasterRequest.GatewayHeartbeat heartbeat)
      throws Failed, InterruptedException {
    call(heartbeat, MasterReply.Noted.class);
  }
}
