package io.oncefs.ops.cluster;

import io.oncefs.common.ClusterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Sends blocking requests to individual masters, without the client's retries. */
public final class MasterProbe implements AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  private final RealHost host = new RealHost(new HaltOnFault());
  private final Network network;
  private final GrpcMasterCalls calls;

  public MasterProbe(Credentials credentials) {
    network = Network.open(host, credentials);
    calls = new GrpcMasterCalls(network);
  }

  public Credentials credentials() {
    return network.credentials();
  }

  /**
   * Sends a request to exactly this master.
   *
   * @param master its gRPC address, as host:port
   * @return empty if it does not answer
   */
  public Optional<MasterReply> ask(String master, MasterRequest request)
      throws InterruptedException {
    try {
      return call(master, request).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private CompletableFuture<Optional<MasterReply>> call(String master, MasterRequest request) {
    CompletableFuture<Optional<MasterReply>> result = new CompletableFuture<>();
    calls.call(
        master,
        request,
        CALL_TIMEOUT.toNanos(),
        CallListener.of(
            reply -> result.complete(Optional.of(reply)),
            (failure, detail) -> result.complete(Optional.empty())));
    return result;
  }

  /** Counts the masters that answer, even if only by refusing this caller or its certificate. */
  public long countAnswering(List<String> masters) throws InterruptedException {
    BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();
    for (String each : masters) {
      calls.call(
          each,
          new MasterRequest.Identify(),
          CALL_TIMEOUT.toNanos(),
          CallListener.of(
              reply -> answers.add(true),
              (failure, detail) -> answers.add(failure == CallFailure.UNAUTHENTICATED)));
    }
    long count = 0;
    for (int i = 0; i < masters.size(); i++) {
      count += answers.take() ? 1 : 0;
    }
    return count;
  }

  /** Returns the identity of the master at this address, or empty if none answers. */
  public Optional<MasterReply.Identity> identify(String master) throws InterruptedException {
    return ask(master, new MasterRequest.Identify()).flatMap(MasterProbe::identity);
  }

  /**
   * Returns the cluster id of each master that answers, by address. All are asked concurrently.
   * After the first reply the others get only a short grace period, so a hung master causes no long
   * delay.
   */
  public Map<String, ClusterId> clusters(List<String> masters) {
    Map<String, ClusterId> clusterIds = new ConcurrentHashMap<>();
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    List<CompletableFuture<?>> futures = new ArrayList<>();
    for (String each : masters) {
      Consumer<MasterReply.Identity> onIdentity =
          identity -> {
            clusterIds.put(each, identity.cluster());
            first.complete(true);
          };
      futures.add(
          call(each, new MasterRequest.Identify())
              .thenAccept(reply -> reply.flatMap(MasterProbe::identity).ifPresent(onIdentity)));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    CompletableFuture.anyOf(first, all).join();
    try (EventLoop timers = host.newLoop("master-ask")) {
      timers.after(GRACE_PERIOD.toNanos(), () -> all.complete(null));
      all.join();
    }
    return new TreeMap<>(clusterIds);
  }

  private static Optional<MasterReply.Identity> identity(MasterReply reply) {
    return reply instanceof MasterReply.Identity it ? Optional.of(it) : Optional.empty();
  }

  /**
   * Returns the last chunk of a file.
   *
   * @param leader the leader's address, as host:port
   * @throws IOException if the leader does not answer, or the file has no chunk
   */
  public ChunkDescription lastChunk(String leader, String path)
      throws IOException, InterruptedException {
    Optional<MasterReply> stat = ask(leader, new MasterRequest.Stat(path));
    if (stat.isPresent() && stat.get() instanceof MasterReply.Status found) {
      Optional<MasterReply> last =
          ask(leader, new MasterRequest.ListChunks(found.status().file(), Long.MAX_VALUE, 1));
      if (last.isPresent()
          && last.get() instanceof MasterReply.Chunks chunks
          && !chunks.chunks().isEmpty()) {
        return chunks.chunks().get(0).description();
      }
    }
    throw new IOException(leader + " listed no chunk of " + path + ": " + stat);
  }

  @Override
  public void close() {
    calls.close();
    network.close();
  }
}
