package io.oncefs.client.session.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Tail;
import io.oncefs.client.core.TailRequest;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.RecentlyUsed;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.BeginAndCommit.Part;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.PushedPart;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Pushes the large parts of small transactions to the primaries of their files. It remembers each
 * file and its tail for a while. That is safe, because the leader checks the file, and has a part
 * forwarded if the tail has moved. Thread-safe.
 */
public final class PartPusher {
  private static final int ROUTES_MAX = 1_024;
  private static final long ROUTE_NANOS = 5_000_000_000L;

  /** A primary is not taken for dead while it may be receiving 4 MB/s. */
  private static final long NANOS_PER_BYTE = 250;

  private record Target(String path, @Nullable FileId file) {
    static Target of(Part part) {
      return new Target(part.path(), part.file());
    }
  }

  /**
   * What is known of a target.
   *
   * @param sinceNanos a tail that was looked up before this time is not used
   * @param tailEnd the length of the file beyond which its tail is full
   */
  private record Route(FileStatus file, long sinceNanos, long tailEnd) {}

  private final ClientContext context;
  private final Function<FileId, FileTail> tails;
  private final Map<Target, Route> routes = RecentlyUsed.map(ROUTES_MAX);

  /** The bytes of the unanswered pushes, which may all share one link. Used on the loop. */
  private long bytesInFlight;

  /**
   * @param tails is called on the loop
   */
  public PartPusher(ClientContext context, Function<FileId, FileTail> tails) {
    this.context = context;
    this.tails = tails;
  }

  /**
   * Returns the parts as a commit names them, or nothing if no round can take them. It fails only
   * if the cluster does not answer, because staging meets every refusal too, and reports it.
   */
  public CompletableFuture<Optional<List<Part>>> push(List<Part> parts) {
    List<Integer> large = chooseLarge(parts);
    if (parts.size() > Limits.TRANSACTION_PARTS_MAX
        || parts.stream().mapToLong(each -> each.path().length()).sum()
            > Limits.ROUND_PATH_CHARS_MAX
        || large.stream().mapToLong(i -> parts.get(i).bytes().length()).sum()
            > Limits.PUSHED_BYTES_MAX) {
      return completedFuture(Optional.empty());
    } else if (large.isEmpty()) {
      return completedFuture(Optional.of(parts));
    }
    return context
        .onLoop(() -> lookUp(parts, large))
        .exceptionallyCompose(thrown -> {
          parts.forEach(each -> routes.remove(Target.of(each)));
          return OperationFailed.failureOf(thrown).isTransient()
              ? CompletableFuture.failedFuture(thrown)
              : completedFuture(Optional.empty());
        });
  }

  /** Returns the indexes of the parts that do not fit the commit. The smallest ones stay in it. */
  private List<Integer> chooseLarge(List<Part> parts) {
    List<Integer> bySize =
        IntStream.range(0, parts.size())
            .boxed()
            .sorted(Comparator.comparingInt(i -> parts.get(i).bytes().length()))
            .toList();
    long inline = 0;
    for (int i = 0; i < bySize.size(); i++) {
      int length = parts.get(bySize.get(i)).bytes().length();
      inline += length;
      if (length > context.settings().inlinePartBytes()
          || inline > Limits.SMALL_TRANSACTION_BYTES_MAX) {
        return bySize.subList(i, bySize.size());
      }
    }
    return List.of();
  }

  /** Nothing is pushed unless all targets exist, and their chunks are large enough. */
  private CompletableFuture<Optional<List<Part>>> lookUp(List<Part> parts, List<Integer> large) {
    Map<Integer, CompletableFuture<Route>> found = new LinkedHashMap<>();
    large.forEach(i -> found.put(i, route(parts.get(i))));
    return allOf(found.values())
        .thenCompose(done -> {
          List<Part> named = new ArrayList<>(parts);
          List<CompletableFuture<?>> pushes = new ArrayList<>();
          found.forEach((i, route) ->
              pushes.add(send(parts.get(i), route.join()).thenAccept(part -> named.set(i, part))));
          return allOf(pushes).thenApply(pushed -> Optional.of(named));
        });
  }

  private static CompletableFuture<Void> allOf(Collection<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Route> route(Part part) {
    long now = context.now();
    Route known = routes.get(Target.of(part));
    FileId file = part.file();
    CompletableFuture<Route> route =
        known != null && now - known.sinceNanos() < ROUTE_NANOS
            ? completedFuture(known)
            : context
                .masters()
                .ask(
                    file == null
                        ? new MasterRequest.Stat(part.path())
                        : new MasterRequest.StatFile(file),
                    MasterReply.Status.class,
                    context.deadline())
                .thenApply(reply -> new Route(reply.status(), now, 0));
    return route.thenCompose(found ->
        part.bytes().length() <= TransactionBatch.bytesMax(found.file().options().chunkBytes())
            ? completedFuture(found)
            : OperationFailed.future(
                Failure.of(
                    Failure.Kind.LIMIT_EXCEEDED, "a part is larger than a chunk of its file")));
  }

  private CompletableFuture<Part> send(Part part, Route route) {
    long key = context.seed();
    Function<Tail, PushedPart> name =
        tail ->
            new PushedPart(
                tail.chunk(), tail.primary().store(), key, part.bytes().length(), part.crc32c());
    bytesInFlight += part.bytes().length();
    return PrimaryCall.deliver(
            context,
            tails.apply(route.file().file()),
            TailRequest.fresh(route.sinceNanos()),
            () -> Math.min(bytesInFlight * NANOS_PER_BYTE, context.settings().requestNanos() / 3),
            tail -> new ChunkRequest.PushPart(name.apply(tail), part.bytes(), null))
        .whenComplete((tail, thrown) -> bytesInFlight -= part.bytes().length())
        .thenApply(tail -> {
          ChunkDescription chunk = tail.info().description();
          routes.put(
              Target.of(part),
              new Route(route.file(), route.sinceNanos(), chunk.start() + chunk.capacity()));
          return part.pushedAs(name.apply(tail));
        });
  }

  /**
   * Forgets the routes that a commit has put in doubt, and those whose tails it has filled.
   *
   * @param answer null if the commit has failed
   */
  public void onAnswered(List<Part> parts, MasterReply.@Nullable Transaction answer) {
    List<TransactionStatus.Part> placed =
        answer != null && BeginAndCommit.hasCommitted(answer) ? answer.status().parts() : List.of();
    for (int i = 0; i < parts.size(); i++) {
      Route route = parts.get(i).pushed() == null ? null : routes.get(Target.of(parts.get(i)));
      if (route != null
          && (placed.isEmpty()
              || placed.get(i).offset() + placed.get(i).length() > route.tailEnd())) {
        routes.remove(Target.of(parts.get(i)));
        routes.remove(new Target("", route.file().file()));
      }
    }
  }
}
