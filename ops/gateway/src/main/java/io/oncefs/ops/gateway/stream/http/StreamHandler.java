package io.oncefs.ops.gateway.stream.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.Limits;
import io.oncefs.common.Printable;
import io.oncefs.common.RefusedBatches;
import io.oncefs.common.UserLoad;
import io.oncefs.ops.gateway.protocol.Callers;
import io.oncefs.ops.gateway.protocol.GatewayMetrics;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.stream.ExpiringStreams;
import io.oncefs.ops.gateway.stream.ExpiryQueue;
import io.oncefs.ops.gateway.stream.IngestAppends;
import io.oncefs.ops.gateway.stream.MemoryBudget;
import io.oncefs.ops.gateway.stream.Producer;
import io.oncefs.ops.gateway.stream.SharedTails;
import io.oncefs.ops.gateway.stream.StreamAppends;
import io.oncefs.ops.gateway.stream.StreamConfig;
import io.oncefs.ops.gateway.stream.StreamCreation;
import io.oncefs.ops.gateway.stream.StreamError;
import io.oncefs.ops.gateway.stream.StreamFile;
import io.oncefs.ops.gateway.stream.StreamReads;
import io.oncefs.ops.gateway.stream.Streams;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FairQueue;
import io.oncefs.runtime.FairShares;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.Threads;
import io.oncefs.wire.security.Audit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/**
 * Takes each request of the Durable Streams protocol to the class that answers it. Calls to the
 * cluster run on workers of their own, so that an outage of some files leaves Jetty's threads to
 * the live readers of the others.
 */
public final class StreamHandler extends Handler.Abstract.NonBlocking {
  public static final int CONNECTIONS_MAX = 16_384;
  public static final int LIVE_READERS_MAX = 8_192;

  static final String METHODS = "GET, HEAD, PUT, POST, DELETE, OPTIONS";

  private static final int WORKERS = 128;

  private final String root;
  private final Host host;
  private final Counter duplicates;
  private final GatewayMetrics metrics;
  private final ExecutorService workers =
      Threads.bounded("stream-worker", WORKERS, CONNECTIONS_MAX);
  private final BodyBudget bodyMemory = new BodyBudget(Runtime.getRuntime().maxMemory() / 8);
  private final MemoryBudget readMemory = new MemoryBudget(Runtime.getRuntime().maxMemory() / 8);
  private final AccessControl access;
  private final Streams streams;
  private final StreamCreation creation;
  private final StreamAppends appends;
  private final SharedTails tails;
  private final ReadEndpoint reads;
  private final IngestEndpoint ingest;
  private final IngestRefusals refusals;
  private final ExpiryQueue expiry;
  private final ExpiringStreams expiring;
  private final Callers callers;
  private final FairShares workerShares;
  private final EventLoop turnLoop;
  private final FairQueue workerTurns;

  public StreamHandler(
      GatewaySettings settings,
      int liveReadersMax,
      Callers callers,
      ExpiringStreams expiring,
      Host host,
      MetricRegistry registry,
      Audit audit) {
    this.root = settings.root();
    this.host = host;
    this.duplicates = registry.counter("gateway.duplicate-appends");
    this.metrics = new GatewayMetrics(registry);
    this.access = new AccessControl(callers, audit, host.clock());
    this.workerShares =
        new FairShares(host.clock(), Long.MAX_VALUE, CONNECTIONS_MAX - LIVE_READERS_MAX);
    this.turnLoop = host.newLoop("stream-turns");
    this.workerTurns =
        new FairQueue(host.clock(), turnLoop, registry.counter("gateway.requests-delayed")::inc);
    this.streams = new Streams(host.clock());
    this.creation = new StreamCreation(streams, root, host.entropy());
    this.appends = new StreamAppends(streams, host);
    this.tails = new SharedTails(task -> getServer().getThreadPool().execute(task), readMemory);
    this.reads =
        new ReadEndpoint(
            new StreamReads(streams, readMemory),
            tails,
            host,
            settings.longPollTimeout(),
            liveReadersMax);
    this.expiry = new ExpiryQueue(streams, callers, expiring);
    this.ingest =
        new IngestEndpoint(new IngestAppends(streams, creation, appends), tails, expiry, registry);
    this.refusals = new IngestRefusals(host.clock());
    this.expiring = expiring;
    this.callers = callers;
    registry.registerGauge("gateway.live-readers", reads::liveReaders);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    long start = host.clock().nanos();

    Exchange exchange =
        new Exchange(request, response, callback, root, readMemory.newShare(), bodyMemory, workers);
    if (IngestRequest.matches(request)) {
      exchange.ingests = true;
      exchange.operation = "Ingest";
    }
    Request.addCompletionListener(
        request,
        failure -> {
          exchange.memory.hold(0);
          refusals.add(exchange);
          metrics.record(
              exchange.operation,
              response.getStatus(),
              Request.getContentBytesRead(request),
              Response.getContentBytesWritten(response),
              host.clock().nanos() - start);
        });
    exchange.run(() -> {
      // A known user's request counts while it waits for a worker too.
      exchange.user = access.recognize(exchange);
      if (!exchange.user.equals(FairShares.NO_USER)) {
        admit(exchange);
      }
      dispatchInTurn(exchange);
    });
    return true;
  }

  /** Passes a request to the workers. Live reads and unknown callers do not wait for a turn. */
  private void dispatchInTurn(Exchange exchange) {
    workerTurns.submit(
        exchange.admitted ? exchange.user : FairShares.NO_USER,
        0,
        ticket -> {
          Request.addCompletionListener(
              exchange.http,
              failure -> ticket.finish(failure == null && exchange.response.getStatus() < 400));
          exchange.dispatch(() -> route(exchange));
        });
  }

  private void route(Exchange exchange) throws IOException {
    String method = exchange.http.getMethod();
    if (method.equals("OPTIONS")) {
      access.preflight(exchange);
      return;
    }
    Caller caller = access.authenticate(exchange);
    String path =
        exchange.ingests
            ? exchange.request.fileOf(IngestRequest.urlOf(exchange.http))
            : exchange.request.path();
    admit(exchange);
    if (exchange.ingests
        && (exchange.ingestOnly
            || AccessControl.usesBasic(exchange)
            || !IngestEndpoint.isOwnStream(caller, path))) {
      ingest.post(exchange, caller);
      return;
    }
    exchange.ingests = false;
    switch (method) {
      case "GET" -> reads.get(exchange, caller);
      case "HEAD" -> head(exchange, caller, path);
      case "PUT" -> {
        exchange.operation = "StreamCreate";
        IngestEndpoint.refuseNewDirectory(exchange, caller);
        exchange.withBody(body -> () -> create(exchange, caller, path, body));
      }
      case "POST" -> {
        exchange.operation = "StreamAppend";
        exchange.withBody(body -> () -> append(exchange, caller, path, body));
      }
      case "DELETE" -> {
        exchange.operation = "StreamDelete";
        tails.onChange(streams.delete(caller, path));
        exchange.send(204);
      }
      default -> throw new StreamError(405, "streams support " + METHODS).with("Allow", METHODS);
    }
  }

  /**
   * Counts a request once against its user's share, until it is answered. Live reads have their
   * own.
   */
  private void admit(Exchange exchange) throws StreamError {
    if (exchange.admitted
        || (exchange.http.getMethod().equals("GET")
            && exchange.request.parameter("live") != null)) {
      return;
    }
    String user = exchange.user;
    long bytes = Math.max(0, Math.min(exchange.http.getLength(), Limits.RECORD_BYTES_MAX));
    if (!workerShares.tryAcquire(user, bytes)) {
      throw StreamError.overShare(
          503, "you have more than a fair share of the gateway's requests in progress");
    }
    exchange.admitted = true;
    Request.addCompletionListener(exchange.http, failure -> workerShares.release(user, bytes));
  }

  public Stream<UserLoad> loads() {
    return Stream.concat(workerShares.loads(), reads.loads());
  }

  /** Returns the batches of log agents that were refused recently. */
  public List<RefusedBatches> refusedBatches() {
    return refusals.report();
  }

  private void head(Exchange exchange, Caller caller, String path) throws IOException {
    exchange.operation = "StreamHead";
    describe(exchange, streams.open(caller, path)).send(200);
  }

  private void create(Exchange exchange, Caller caller, String path, byte[] body)
      throws IOException {
    StreamCreation.Result result = creation.create(caller, path, exchange.request.creation(), body);
    expiry.add(result.stream(), exchange.bearer);
    describe(exchange, result.stream())
        .header(
            "Location",
            result.created()
                ? HttpURI.build(exchange.http.getHttpURI()).query(null).asString()
                : null)
        .send(result.created() ? 201 : 200);
  }

  private static Exchange describe(Exchange exchange, StreamFile stream) throws IOException {
    StreamConfig config = stream.config();
    return exchange
        .header(Exchange.NEXT_OFFSET, stream.end())
        .header("Content-Type", config.type().text())
        .flag(Exchange.CLOSED, stream.info().finished())
        .header(Exchange.TTL, config.expiry().ttlSeconds())
        .header(Exchange.EXPIRES_AT, config.expiry().at());
  }

  private void append(Exchange exchange, Caller caller, String path, byte[] body)
      throws IOException {
    StreamAppends.Result result =
        appends.append(caller, path, exchange.request.append(body.length > 0), body);
    tails.onChange(result.stream().info().id());
    expiry.add(result.stream(), exchange.bearer);
    Producer latest = result.latest();
    if (latest != null) {
      exchange.header(Producer.EPOCH, latest.epoch()).header(Producer.SEQ, latest.seq());
      duplicates.inc(result.appended() || body.length == 0 ? 0 : 1);
    }
    exchange
        .header(Exchange.NEXT_OFFSET, result.end())
        .flag(Exchange.CLOSED, result.closed())
        .send(latest != null && result.appended() ? 200 : 204);
  }

  /** Answers what Jetty refuses before the handler sees it. */
  public static boolean refuse(Request request, Response response, Callback callback) {
    Exchange.protect(response.getHeaders());
    response.getHeaders().put("Content-Type", "text/plain; charset=utf-8");
    String reason = Printable.of(String.valueOf(request.getAttribute(ErrorHandler.ERROR_MESSAGE)));
    response.write(true, ByteBuffer.wrap((reason + "\n").getBytes(UTF_8)), callback);
    return true;
  }

  /** Closes idle appenders, and deletes expired streams. Call it every few seconds. */
  public void maintain() {
    appends.closeIdle();
    expiry.run(host.clock().wallMillis());
  }

  /** Deletes the expired streams that any gateway has written. */
  public void sweep() throws OnceFsException {
    expiring.sweep(streams, callers, host.clock().wallMillis());
  }

  /** Ends the live responses, which the server would otherwise wait for when it stops. */
  public void endLiveReads() {
    reads.stop();
  }

  @Override
  protected void doStop() throws Exception {
    turnLoop.close();
    workers.shutdownNow();
    super.doStop();
  }
}
