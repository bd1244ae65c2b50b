package io.oncefs.client.session;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.common.AppendSizeEstimator;
import io.oncefs.client.session.common.LruCache;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.PendingOperations;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.client.session.common.StallReporter;
import io.oncefs.client.session.context.ChunkTokens;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.master.MasterClient;
import io.oncefs.client.session.read.ChunkLocationCache;
import io.oncefs.client.session.read.FileLengthLookup;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.HedgedReads;
import io.oncefs.client.session.read.ReadAhead;
import io.oncefs.client.session.read.ReadContext;
import io.oncefs.client.session.read.ReplicaHealth;
import io.oncefs.client.session.read.TailSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.client.session.write.FileTail;
import io.oncefs.client.session.write.FinishedFileWriters;
import io.oncefs.client.session.write.WriterAdmin;
import io.oncefs.client.session.write.WriterOpener;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.WriterPage;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Everything one process does with one cluster, asynchronously, on one loop of its host. Methods
 * may be called from any thread; futures complete on the loop unless a method says otherwise: what
 * hangs on them must not block. The public API blocks on it; the simulator drives it as it is.
 */
public final class ClusterSession implements AutoCloseable {
  private static final long GOODBYES_NANOS_MAX = 2_000_000_000L;

  private static final int FILES_MAX = 1_024;

  private final EventLoop loop;
  private final MasterClient masters;
  private final ClientContext context;
  private final LruCache<FileId, FileTail> tails;
  private final LruCache<FileId, ChunkLocationCache> chunks;
  private final ReplicaHealth health;
  private final HedgedReads hedging;
  private final Set<AppendSession> appenders = new LinkedHashSet<>();
  private final List<CompletableFuture<Void>> goodbyes = new ArrayList<>();
  private final PendingOperations work = new PendingOperations();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile UnaryOperator<Id128> writerIds = UnaryOperator.identity();

  /**
   * @param masters host:port of each master
   */
  public ClusterSession(
      Host host,
      ChunkCalls chunkCalls,
      MasterCalls masterCalls,
      List<String> masters,
      SessionSettings settings,
      SessionEvents events) {
    this.loop = host.newLoop("oncefs-client");
    StallReporter stalls = new StallReporter(host.clock(), loop, events);
    this.masters =
        new MasterClient(
            host,
            loop,
            masterCalls,
            masters,
            settings.masterAttemptNanos(),
            settings.requestNanos(),
            stalls);
    this.context =
        new ClientContext(
            host,
            loop,
            chunkCalls,
            this.masters,
            settings,
            events,
            stalls,
            work,
            ReadAhead.room(settings.aheadBytes()),
            new AppendSizeEstimator());
    this.tails = new LruCache<>(FILES_MAX, file -> new FileTail(context, file));
    this.chunks = new LruCache<>(FILES_MAX, file -> new ChunkLocationCache(context, file));
    this.health = new ReplicaHealth(host.clock());
    this.hedging = new HedgedReads(loop);
  }

  /**
   * Asks the masters something that changes nothing. This future may also complete on a thread of
   * the network.
   */
  public <R extends MasterReply> CompletableFuture<R> ask(
      MasterRequest request, Class<R> expected) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    work.add(answer);
    if (!answer.isDone()) {
      masters.askAnywhere(request, expected, context.deadline(), answer);
    }
    return answer;
  }

  /** The same if nobody waits for the answer; it is heard on the loop. */
  public <R extends MasterReply> CompletableFuture<R> askAside(
      MasterRequest request, Class<R> expected) {
    return context.onLoop(() -> masters.askAside(request, expected, context.deadline()));
  }

  /**
   * Has the masters change something, once, however often it has to be asked. This future may also
   * complete on a thread of the network.
   */
  public <R extends MasterReply> CompletableFuture<R> change(
      Function<RequestId, MasterRequest.Change> request, Class<R> expected) {
    return ask(request.apply(masters.nextRequest()), expected);
  }

  /** Lets the tokens of a secure cluster renew themselves, and ties new writers to their user. */
  public void use(ChunkTokens tokens) {
    tokens.renewWith(this::askRenewal);
    writerIds = tokens::ownWriterId;
  }

  private CompletableFuture<? extends MasterReply> askRenewal(MasterRequest request) {
    return request instanceof MasterRequest.ListChunks
        ? askAside(request, MasterReply.Chunks.class)
        : askAside(request, MasterReply.Chunk.class);
  }

  /** A new random-id writer. */
  public CompletableFuture<AppendSession> appender(FileId file, WriterSettings terms) {
    return context.onLoop(
        () ->
            CompletableFuture.completedFuture(
                keep(
                    AppendSession.random(
                        context,
                        tails.get(file),
                        writerIds.apply(context.host().entropy().nextId()),
                        terms))));
  }

  /** Takes a named writer over, from an earlier incarnation if there is one. */
  public CompletableFuture<AppendSession> appender(
      FileId file, String writer, WriterSettings terms) {
    return context.onLoop(
        () -> {
          FileTail tail = tails.get(file);
          WriterOpener opening = new WriterOpener(context, tail, WriterId.named(writer));
          return opening
              .takeOver()
              .thenApply(row -> AppendSession.named(context, tail, row, terms))
              .exceptionallyCompose(
                  thrown -> reopenFinished(file, writer, terms, OperationFailed.failureOf(thrown)))
              .thenApply(this::keep);
        });
  }

  /**
   * A writer that a finished file knows can still be opened, so that its duplicates get their
   * offsets.
   */
  private CompletableFuture<AppendSession> reopenFinished(
      FileId file, String writer, WriterSettings terms, Failure failure) {
    if (failure.kind() != Failure.Kind.FINISHED) {
      return OperationFailed.future(failure);
    }
    return FinishedFileWriters.find(context, file, WriterId.named(writer))
        .thenCompose(
            row ->
                row.isEmpty()
                    ? OperationFailed.future(failure)
                    : CompletableFuture.completedFuture(
                        AppendSession.finished(
                            context, tails.get(file), row.get(), terms, failure)));
  }

  /** A page of a file's writers; {@code from} is the least one wanted, null for the first. */
  public CompletableFuture<WriterPage> writers(FileId file, @Nullable WriterId from, int max) {
    return context.onLoop(() -> new WriterAdmin(context, tails.get(file)).list(from, max));
  }

  /** Removes a named writer from a file, for ever. */
  public CompletableFuture<Done> removeWriter(FileId file, WriterId writer) {
    return context.onLoop(() -> new WriterAdmin(context, tails.get(file)).remove(writer));
  }

  /** Fences whoever appends as this writer under this epoch. */
  public CompletableFuture<WriterRow> fenceWriter(
      FileId file, WriterId writer, WriterEpoch holder) {
    return context.onLoop(() -> new WriterAdmin(context, tails.get(file)).fence(writer, holder));
  }

  /** Reads a file. */
  public CompletableFuture<FileReadSession> reader(FileId file) {
    return context.onLoop(() -> CompletableFuture.completedFuture(reading(chunks.get(file))));
  }

  private FileReadSession reading(ChunkLocationCache places) {
    int preferred = context.host().entropy().nextInt(64);
    return new FileReadSession(new ReadContext(context, places, health, hedging, preferred));
  }

  /** Follows a file from an offset on; call {@link TailSession#end} when it is enough. */
  public CompletableFuture<TailSession> follow(FileId file, long from, long readAheadBytes) {
    return context.onLoop(
        () ->
            CompletableFuture.completedFuture(
                reading(chunks.get(file)).follow(from, readAheadBytes)));
  }

  /** The file's committed length at some instant after this call. */
  public CompletableFuture<Long> length(FileId file) {
    return context.onLoop(() -> FileLengthLookup.of(context, chunks.get(file), context.deadline()));
  }

  /**
   * The same with the time of the last append. Fails after so long at the latest, or after the
   * request timeout.
   */
  public CompletableFuture<FileLengthLookup.Measured> measure(FileId file, long nanos) {
    return context.onLoop(
        () ->
            FileLengthLookup.measure(
                context,
                chunks.get(file),
                context.now() + Math.min(nanos, context.settings().requestNanos())));
  }

  /** Completes after a pause on the client's clock. */
  public CompletableFuture<Boolean> pause(long nanos) {
    return context.onLoop(
        () -> {
          CompletableFuture<Boolean> over = new CompletableFuture<>();
          loop.after(nanos, () -> over.complete(true));
          return over;
        });
  }

  /** Fails the future if this ends first, so that nobody waits for it for ever. */
  public void failAtEnd(CompletableFuture<?> waitedFor) {
    work.add(waitedFor);
  }

  /** Ends an appender: what has no outcome yet fails. */
  public void close(AppendSession appender) {
    Failure failure = closedFailure("the appender was closed");
    appender.refuseMore(failure);
    loop.execute(() -> end(appender, failure));
  }

  /**
   * Fails what is under way and ends the loop, once goodbyes were heard or given up. Idempotent.
   */
  public CompletableFuture<Void> end() {
    Failure failure = closedFailure("this client was closed");
    loop.execute(
        () -> {
          List.copyOf(appenders).forEach(each -> end(each, failure));
          work.end(failure);
          context.when(
              CompletableFuture.allOf(goodbyes.toArray(CompletableFuture<?>[]::new)),
              heard -> ended(),
              unexpected -> ended());
          // Who closes the network at once has nobody left to say that they were given up.
          loop.after(GOODBYES_NANOS_MAX, this::ended);
        });
    return ended;
  }

  private void ended() {
    loop.close();
    ended.complete(null);
  }

  @Override
  public void close() {
    CompletableFuture<Void> unused = end();
  }

  private void end(AppendSession appender, Failure failure) {
    if (appenders.remove(appender)) {
      goodbyes.removeIf(CompletableFuture::isDone);
      goodbyes.add(appender.end(failure));
    }
  }

  private static Failure closedFailure(String message) {
    return Failure.of(Failure.Kind.CLOSED, message);
  }

  private AppendSession keep(AppendSession opened) {
    appenders.add(opened);
    return opened;
  }
}
