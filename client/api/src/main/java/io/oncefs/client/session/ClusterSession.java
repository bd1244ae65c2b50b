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
import io.oncefs.client.session.master.SharedLookups;
import io.oncefs.client.session.read.ChunkLocationCache;
import io.oncefs.client.session.read.FileLengthLookup;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.HedgedReads;
import io.oncefs.client.session.read.ReadAhead;
import io.oncefs.client.session.read.ReadContext;
import io.oncefs.client.session.read.ReplicaHealth;
import io.oncefs.client.session.read.TailSession;
import io.oncefs.client.session.read.TimeSeek;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.client.session.write.FileTail;
import io.oncefs.client.session.write.FinishedFileWriters;
import io.oncefs.client.session.write.PartPusher;
import io.oncefs.client.session.write.ReusedIdentity;
import io.oncefs.client.session.write.SharedWriterSession;
import io.oncefs.client.session.write.WriterAdmin;
import io.oncefs.client.session.write.WriterOpener;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.WriterPage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.UploadWriter;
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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs all operations of one client on one cluster, asynchronously and on one event loop. Any
 * thread may call its methods. Futures complete on the loop unless a method says otherwise, so
 * their callbacks must not block. The public API waits for them, and the simulator uses this class
 * directly.
 */
public final class ClusterSession implements AutoCloseable {
  private static final long CLOSE_TIMEOUT_NANOS = 2_000_000_000L;

  private static final int FILES_MAX = 1_024;

  private final EventLoop loop;

  private final List<String> addresses;
  private final SharedLookups lookups;
  private final Supplier<ClientContext> contexts;

  private final ReplicaHealth health;
  private final HedgedReads hedging;
  private final NamedTransactions named;
  private final SmallTransactions small;
  private final Set<AppendSession> appenders = new LinkedHashSet<>();
  private final List<CompletableFuture<Void>> closingWriters = new ArrayList<>();
  private final PendingOperations pending = new PendingOperations();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile Cluster current;
  private volatile UnaryOperator<Id128> writerIds = UnaryOperator.identity();

  /**
   * @param masters the address of each master, as host:port
   */
  public ClusterSession(
      Host host,
      ChunkCalls chunkCalls,
      MasterCalls masterCalls,
      List<String> masters,
      SessionSettings settings,
      SessionEvents events) {
    this.loop = host.newLoop("oncefs-client");
    this.addresses = List.copyOf(masters);
    StallReporter stalls = new StallReporter(host.clock(), loop, events);
    var readAhead = ReadAhead.newBudget(settings.readAheadBytes());
    this.contexts =
        () ->
            new ClientContext(
                host,
                loop,
                chunkCalls,
                new MasterClient(
                    host,
                    loop,
                    masterCalls,
                    masters,
                    settings.masterAttemptNanos(),
                    settings.requestNanos(),
                    stalls),
                settings,
                events,
                stalls,
                pending,
                readAhead,
                new AppendSizeEstimator());
    this.current = new Cluster(contexts.get());
    this.lookups =
        new SharedLookups(
            host.clock(),
            (request, deadlineNanos, answer) ->
                current
                    .context
                    .masters()
                    .askFromAnyThread(request, MasterReply.Status.class, deadlineNanos, answer));
    this.health = new ReplicaHealth(host.clock());
    this.hedging = new HedgedReads(loop);
    this.named = new NamedTransactions(this, host.clock());
    this.small =
        new SmallTransactions(
            this,
            current.context.masters(),
            new PartPusher(current.context, file -> current.tails.get(file)));
  }

  /**
   * What this client knows by the ids of one cluster. Readers and writers keep the one that they
   * were opened with.
   */
  private static final class Cluster {
    final ClientContext context;
    final LruCache<FileId, FileTail> tails;
    final LruCache<FileId, ChunkLocationCache> chunks;

    Cluster(ClientContext context) {
      this.context = context;
      this.tails = new LruCache<>(FILES_MAX, file -> new FileTail(context, file));
      this.chunks = new LruCache<>(FILES_MAX, file -> new ChunkLocationCache(context, file));
    }
  }

  /**
   * Notes that the masters' addresses lead to another cluster, where the same ids mean other files.
   * The open readers and writers then fail.
   */
  public void forgetIds() {
    current.context.masters().expireIds();
    current = new Cluster(contexts.get());
  }

  /** Returns the client's event loop. */
  public EventLoop loop() {
    return loop;
  }

  /**
   * On a network thread, runs the task after the current replies. On any other, runs it at once.
   */
  public void afterReading(Runnable task) {
    current.context.chunkCalls().afterReading(task);
  }

  public SmallTransactions smallTransactions() {
    return small;
  }

  public NamedTransactions namedTransactions() {
    return named;
  }

  /** Sends a request to the masters. The future may complete on a network thread. */
  public <R extends MasterReply> CompletableFuture<R> ask(
      MasterRequest request, Class<R> expected) {
    return ask(request, expected, () -> {});
  }

  /** Also runs {@code onDoubt} before each retry of a change that may have been applied. */
  <R extends MasterReply> CompletableFuture<R> ask(
      MasterRequest request, Class<R> expected, Runnable onDoubt) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    pending.add(answer);
    if (!answer.isDone()) {
      current
          .context
          .masters()
          .askFromAnyThread(request, expected, current.context.deadline(), answer, onDoubt);
    }
    return answer;
  }

  /** Like {@link #ask}, but shares a request with concurrent lookups of the same path. */
  public CompletableFuture<MasterReply.Status> lookUp(MasterRequest.Stat request) {
    CompletableFuture<MasterReply.Status> answer = new CompletableFuture<>();
    pending.add(answer);
    if (!answer.isDone()) {
      lookups.lookUp(request, current.context.deadline(), answer);
    }
    return answer;
  }

  /**
   * Sends changes with new request ids, in as few messages as possible. They may be applied in any
   * order.
   */
  public List<CompletableFuture<MasterReply.Changed>> changeAll(
      List<Function<RequestId, MasterRequest.Change>> requests) {
    List<CompletableFuture<MasterReply.Changed>> answers = new ArrayList<>();
    List<Runnable> sends = new ArrayList<>();
    long deadlineNanos = current.context.deadline();
    for (Function<RequestId, MasterRequest.Change> each : requests) {
      MasterRequest.Change request = each.apply(current.context.masters().nextRequest());
      CompletableFuture<MasterReply.Changed> answer = new CompletableFuture<>();
      pending.add(answer);
      answers.add(answer);
      sends.add(() ->
          current
              .context
              .masters()
              .askFromAnyThread(request, MasterReply.Changed.class, deadlineNanos, answer));
    }
    // The network thread sends what is queued once this task has ended.
    Runnable sendAll = () -> sends.forEach(Runnable::run);
    if (!current.context.chunkCalls().runOnSender(sendAll)) {
      sendAll.run();
    }
    return answers;
  }

  /**
   * Sends a background request, whose retries are not reported as a stall. The future completes on
   * the loop.
   */
  public <R extends MasterReply> CompletableFuture<R> askInBackground(
      MasterRequest request, Class<R> expected) {
    return current.context.onLoop(() ->
        current.context.masters().askInBackground(request, expected, current.context.deadline()));
  }

  /**
   * Sends a change with a new request id, so that retries apply it only once. The future may
   * complete on a network thread.
   */
  public <R extends MasterReply> CompletableFuture<R> change(
      Function<RequestId, MasterRequest.Change> request, Class<R> expected) {
    return ask(request.apply(current.context.masters().nextRequest()), expected);
  }

  /** Lets the tokens of a secure cluster renew themselves, and ties new writers to their user. */
  public void use(ChunkTokens tokens) {
    tokens.renewWith(this::askRenewal);
    writerIds = tokens::ownWriterId;
  }

  private CompletableFuture<? extends MasterReply> askRenewal(MasterRequest request) {
    return request instanceof MasterRequest.ListChunks
        ? askInBackground(request, MasterReply.Chunks.class)
        : askInBackground(request, MasterReply.Chunk.class);
  }

  /** Opens a new anonymous writer. */
  public CompletableFuture<AppendSession> appender(FileId file, WriterSettings writerSettings) {
    return anonymous(file, UnaryOperator.identity(), writerSettings);
  }

  /** Opens the {@link UploadWriter} of a temporary file. */
  public CompletableFuture<AppendSession> uploader(FileId file, WriterSettings writerSettings) {
    return anonymous(file, UploadWriter::idFrom, writerSettings);
  }

  private CompletableFuture<AppendSession> anonymous(
      FileId file, UnaryOperator<Id128> mark, WriterSettings writerSettings) {
    return current.context.onLoop(() ->
        CompletableFuture.completedFuture(
            register(
                AppendSession.random(
                    current.context,
                    current.tails.get(file),
                    writerIds.apply(mark.apply(current.context.host().entropy().nextId())),
                    writerSettings))));
  }

  /** Opens an anonymous writer that earlier sessions may have used. */
  public CompletableFuture<AppendSession> appender(
      FileId file, ReusedIdentity identity, WriterSettings writerSettings) {
    return current.context.onLoop(() ->
        AppendSession.reused(
                current.context, current.tails.get(file), identity, writerIds, writerSettings)
            .thenApply(this::register));
  }

  /** Opens a named writer, and fences its earlier incarnation if there is one. */
  public CompletableFuture<AppendSession> appender(
      FileId file, String writer, WriterSettings writerSettings) {
    return current.context.onLoop(() -> {
      FileTail tail = current.tails.get(file);
      WriterOpener opener = new WriterOpener(current.context, tail, WriterId.named(writer));
      return opener
          .takeOver()
          .thenApply(row -> AppendSession.named(current.context, tail, row, writerSettings))
          .exceptionallyCompose(thrown ->
              reopenFinished(file, writer, writerSettings, OperationFailed.failureOf(thrown)))
          .thenApply(this::register);
    });
  }

  /**
   * A writer that a finished file knows can still be opened, so that its duplicates get their
   * offsets.
   */
  private CompletableFuture<AppendSession> reopenFinished(
      FileId file, String writer, WriterSettings writerSettings, Failure failure) {
    if (failure.kind() != Failure.Kind.FINISHED) {
      return OperationFailed.future(failure);
    }
    return FinishedFileWriters.find(current.context, file, WriterId.named(writer))
        .thenCompose(row ->
            row.isEmpty()
                ? OperationFailed.future(failure)
                : CompletableFuture.completedFuture(
                    AppendSession.finished(
                        current.context,
                        current.tails.get(file),
                        row.get(),
                        writerSettings,
                        failure)));
  }

  /** Returns a session for a named writer that other processes use too. It needs no closing. */
  public SharedWriterSession sharedWriter(FileId file, WriterId writer) {
    Cluster opened = current;
    return new SharedWriterSession(opened.context, () -> opened.tails.get(file), writer);
  }

  /**
   * Returns a page of a file's writers, starting at {@code from}, or at the first if that is null.
   */
  public CompletableFuture<WriterPage> writers(FileId file, @Nullable WriterId from, int max) {
    return current.context.onLoop(
        () -> new WriterAdmin(current.context, current.tails.get(file)).list(from, max));
  }

  /** Returns the writers of a file without opening a tail, or none if it has one. */
  public CompletableFuture<List<WriterRow>> writersIfSealed(FileId file) {
    return current.context.onLoop(() -> FinishedFileWriters.listIfSealed(current.context, file));
  }

  /** Removes a named writer from a file permanently. */
  public CompletableFuture<Done> removeWriter(FileId file, WriterId writer) {
    return current.context.onLoop(
        () -> new WriterAdmin(current.context, current.tails.get(file)).remove(writer));
  }

  /** Fences the incarnation of a writer that has this epoch. */
  public CompletableFuture<WriterRow> fenceWriter(
      FileId file, WriterId writer, WriterEpoch holder) {
    return current.context.onLoop(
        () -> new WriterAdmin(current.context, current.tails.get(file)).fence(writer, holder));
  }

  /** Sends a {@link ChunkRequest.Replay} to the tail of a copy in a mirror. */
  public CompletableFuture<Done> replay(FileId file, long version, Batch batch) {
    return current.context.onLoop(
        () -> new WriterAdmin(current.context, current.tails.get(file)).replay(version, batch));
  }

  /** Sends a request to one chunkserver, once. A refusal is returned like any other reply. */
  public CompletableFuture<ChunkReply> call(
      Destination to, ChunkRequest request, long timeoutNanos) {
    return current.context.onLoop(() -> current.context.call(to, request, timeoutNanos));
  }

  /** Opens a reader of a file. */
  public CompletableFuture<FileReadSession> reader(FileId file) {
    return reader(file, "");
  }

  /** Like {@link #reader(FileId)}, with the path that denials name. */
  public CompletableFuture<FileReadSession> reader(FileId file, String path) {
    return current.context.onLoop(
        () -> CompletableFuture.completedFuture(newReader(current, file, path)));
  }

  /** Looks up a path for {@link #open}. The future may complete on a network thread. */
  public CompletableFuture<FoundFile> lookUpForRead(String path) {
    ClientContext context = current.context;
    long askedNanos = context.now();
    return lookUp(MasterRequest.Stat.forRead(path, context.settings().rack()))
        .thenApply(reply -> new FoundFile(reply.status(), reply.contents(), context, askedNanos));
  }

  /**
   * Opens a reader of a file that was just looked up, and measures the file. That takes no further
   * request to the masters.
   */
  public CompletableFuture<OpenedReader> open(FoundFile found) {
    return current.context.onLoop(() -> {
      Cluster cluster = current;
      FileReadSession reader = newReader(cluster, found.status().file(), found.status().path());
      return reader
          .open(found.chunksFor(cluster.context), found.askedNanos())
          .thenApply(measured -> new OpenedReader(reader, measured));
    });
  }

  /** A reader, and the first length that it has reported. */
  public record OpenedReader(FileReadSession reader, FileLengthLookup.Measured measured) {}

  private FileReadSession newReader(Cluster cluster, FileId file, String path) {
    int preferred = cluster.context.host().entropy().nextInt(64);
    return new FileReadSession(
        new ReadContext(
            cluster.context, cluster.chunks.get(file), health, hedging, preferred, path));
  }

  /** Follows a file from an offset. The caller must call {@link TailSession#end} afterwards. */
  public CompletableFuture<TailSession> follow(FileId file, long from, long readAheadBytes) {
    return current.context.onLoop(() ->
        CompletableFuture.completedFuture(
            newReader(current, file, "").follow(from, readAheadBytes)));
  }

  /** Returns the file's committed length at some instant after this call. */
  public CompletableFuture<Long> length(FileId file) {
    return current.context.onLoop(() ->
        FileLengthLookup.of(current.context, current.chunks.get(file), current.context.deadline()));
  }

  /**
   * Returns the length and the time of the last append. Fails after {@code nanos} or the request
   * timeout, whichever is shorter.
   */
  public CompletableFuture<FileLengthLookup.Measured> measure(FileId file, long nanos) {
    return current.context.onLoop(() ->
        FileLengthLookup.measure(
            current.context,
            current.chunks.get(file),
            current.context.now() + Math.min(nanos, current.context.settings().requestNanos())));
  }

  /** Finds where the bytes begin that were stored at or after a wall-clock time. */
  public CompletableFuture<TimeSeek.Found> seek(FileId file, long wallMillis) {
    return current.context.onLoop(() -> TimeSeek.run(current.context, file, wallMillis));
  }

  /** Returns the addresses of the masters that it was created with. */
  public List<String> masterAddresses() {
    return addresses;
  }

  /** Returns the request timeout. */
  public long requestNanos() {
    return current.context.settings().requestNanos();
  }

  /** Completes after a pause on the client's clock. */
  public CompletableFuture<Boolean> pause(long nanos) {
    return current.context.onLoop(() -> {
      CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
      loop.after(nanos, () -> elapsed.complete(true));
      return elapsed;
    });
  }

  /** Fails the future if this session ends first, so that its caller does not wait forever. */
  public void failAtEnd(CompletableFuture<?> future) {
    pending.add(future);
  }

  /** Closes an appender, and fails its pending records. */
  public void close(AppendSession appender) {
    Failure failure = closedFailure("the appender was closed");
    appender.refuseMore(failure);
    loop.execute(() -> end(appender, failure));
  }

  /**
   * Fails the pending operations, and stops the loop once the servers have confirmed the closed
   * writers or timed out. Idempotent.
   */
  public CompletableFuture<Void> end() {
    Failure failure = closedFailure("this client was closed");
    loop.execute(() -> {
      List.copyOf(appenders).forEach(each -> end(each, failure));
      pending.end(failure);
      current.context.when(
          CompletableFuture.allOf(closingWriters.toArray(CompletableFuture<?>[]::new)),
          confirmed -> ended(),
          unexpected -> ended());
      // If the network is closed at once, those calls never complete.
      loop.after(CLOSE_TIMEOUT_NANOS, this::ended);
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
      closingWriters.removeIf(CompletableFuture::isDone);
      closingWriters.add(appender.end(failure));
    }
  }

  private static Failure closedFailure(String message) {
    return Failure.of(Failure.Kind.CLOSED, message);
  }

  private AppendSession register(AppendSession opened) {
    appenders.add(opened);
    return opened;
  }
}
