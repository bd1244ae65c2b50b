package io.oncefs.chunk.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.chunk.core.context.CoreMeter;
import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.context.WriterTableBudget;
import io.oncefs.chunk.core.context.WriterTableLimits;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.chunk.core.replica.StoredChunk;
import io.oncefs.chunk.engine.SharedWriterTableBudget;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.PrepareContent;
import io.oncefs.protocol.ReplicaLocation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs one core in isolation. It captures the core's effects, and completes writes when the test
 * says so.
 */
public final class CoreFixture {
  public static final StoreId HERE = new StoreId(new Id128(0, 1));
  public static final StoreId SECOND = new StoreId(new Id128(0, 2));
  public static final StoreId THIRD = new StoreId(new Id128(0, 3));
  public static final ChunkId CHUNK = new ChunkId(5);
  public static final FileId FILE = new FileId(9);
  public static final long MILLISECOND = 1_000_000;
  public static final long CAPACITY = 100;

  public final MutableContext context = new MutableContext();
  final Effects effects = new Effects();
  public final List<Effect.Send> sent = new ArrayList<>();
  public final List<MasterRequest> masterRequests = new ArrayList<>();
  public final List<Change> stored = new ArrayList<>();
  public final List<ChunkTimer> timers = new ArrayList<>();
  private final List<Effect.Persist> unit = new ArrayList<>();
  private final Deque<Effect> pending = new ArrayDeque<>();
  private MasterQuery lastQuery = MasterQuery.DESCRIBE;
  public ChunkCore core;
  public long now = 1_000 * MILLISECOND;

  public final List<Effect.SendWriterTable> tableRequests = new ArrayList<>();

  /** The effects for other cores of this server. */
  final List<Effect> forwarded = new ArrayList<>();

  public CoreFixture() {
    core = new ChunkCore(context, CHUNK, null);
  }

  /** Restarts the server with this stored state, under the next generation. */
  public void restartWith(StoredChunk stored) {
    context.generation = new Generation(context.generation.value() + 1);
    core = new ChunkCore(context, CHUNK, stored);
    unit.clear();
  }

  public static ReplicaLocation at(StoreId store) {
    return new ReplicaLocation(store, new Generation(1), "host-" + store.id().low());
  }

  public static ChunkDescription chunkLedBy(StoreId first, StoreId... others) {
    return chunk(null, first, others);
  }

  public static ChunkDescription chunk(
      ChunkDescription.Predecessor predecessor, StoreId first, StoreId... others) {
    List<ReplicaLocation> replicas = new ArrayList<>(List.of(at(first)));
    Arrays.stream(others).map(CoreFixture::at).forEach(replicas::add);
    return new ChunkDescription(CHUNK, FILE, 1_000, CAPACITY, replicas, predecessor);
  }

  /** A request to the core, and its reply once there is one. */
  public static final class Call {
    public ChunkReply reply;

    public <R extends ChunkReply> R answered(Class<R> type) {
      return assertInstanceOf(type, reply);
    }

    public Refused.Code refused() {
      return answered(Refused.class).code();
    }

    public void unanswered() {
      assertNull(reply, "no answer yet");
    }
  }

  public Call ask(ChunkRequest request) {
    Call call = new Call();
    core.onRequest(
        request,
        reply -> {
          assertNull(call.reply, "one answer only");
          assertNotNull(reply);
          call.reply = reply;
        },
        now,
        effects);
    routeEffects();
    return call;
  }

  /** Sends the master's drop command, which is not a request. */
  Call drop() {
    return command(answer -> core.onDrop(answer, effects));
  }

  Call copy(ChunkReply.Batches frame) {
    return command(answer -> core.onCopy(frame, answer, effects));
  }

  Call copied(Position sealedAt) {
    return command(answer -> core.onCopied(sealedAt, answer, effects));
  }

  private Call command(Consumer<Consumer<ChunkReply>> step) {
    Call call = new Call();
    step.accept(reply -> call.reply = reply);
    routeEffects();
    return call;
  }

  /** Ends the drain, so that the core sends its batches. */
  public CoreFixture drain() {
    core.endOfDrain(now, effects);
    routeEffects();
    return this;
  }

  /** Completes the pending write. */
  public CoreFixture durable() {
    List<Effect.Persist> whole = List.copyOf(unit);
    unit.clear();
    whole.forEach(each -> stored.addAll(each.changes()));
    core.storing();
    core.persisted();
    whole.forEach(each -> each.then().forEach(pending::add));
    routeEffects();
    return this;
  }

  /** Fails the pending write because the disk is full. */
  public CoreFixture full() {
    unit.clear();
    core.storeFull(effects);
    routeEffects();
    return this;
  }

  public List<Change> unit() {
    return unit.stream().flatMap(each -> each.changes().stream()).toList();
  }

  private void routeEffects() {
    do {
      effects.take().forEach(pending::add);
      while (!pending.isEmpty()) {
        Effect each = pending.poll();
        switch (each) {
          case Effect.Persist persist -> unit.add(persist);
          case Effect.Reply reply -> reply.to().accept(reply.reply());
          case Effect.Send send -> sent.add(send);
          case Effect.AskMaster master -> {
            masterRequests.add(master.request());
            lastQuery = master.query();
          }
          case Effect.SetTimer timer -> timers.add(timer.timer());
          case Effect.SendWriterTable give -> tableRequests.add(give);
          case Effect.LocalVote vote -> core.onOwnVote(vote, now, effects);
          default -> forwarded.add(each);
        }
      }
    } while (!effects.isEmpty());
  }

  /** Delivers the master's reply to the last request. */
  public CoreFixture masterReplies(MasterReply reply) {
    core.onMaster(lastQuery, reply, now, effects);
    routeEffects();
    return drain();
  }

  public CoreFixture timer(ChunkTimer timer) {
    core.onTimer(timer, effects);
    routeEffects();
    return drain();
  }

  public CoreFixture advance(long millis) {
    now += millis * MILLISECOND;
    return this;
  }

  /** Delivers the reply to the oldest request to this store. */
  public CoreFixture answers(StoreId from, ChunkReply reply) {
    for (Effect.Send each : sent) {
      if (each.to().store().equals(from) && !(each.awaited() instanceof AwaitedReply.Nothing)) {
        sent.remove(each);
        core.onReply(each.awaited(), reply, now, effects);
        routeEffects();
        return drain();
      }
    }
    throw new AssertionError("nothing was sent to " + from + ": " + sent);
  }

  /** Fails the oldest request to this store. */
  public CoreFixture failCallTo(StoreId to) {
    for (Effect.Send each : sent) {
      if (each.to().store().equals(to)) {
        sent.remove(each);
        core.onCallFailed(each.awaited(), now, effects);
        routeEffects();
        return drain();
      }
    }
    throw new AssertionError("nothing was sent to " + to);
  }

  /** Delivers that replica's vote for its oldest prepare. */
  public CoreFixture votes(StoreId from) {
    return answers(from, new ChunkReply.Vote(prepareTo(from).after()));
  }

  /** Returns the oldest prepare that was sent to this store. */
  public Prepare prepareTo(StoreId store) {
    return sent.stream()
        .filter(each -> each.to().store().equals(store))
        .map(Effect.Send::request)
        .filter(Prepare.class::isInstance)
        .map(Prepare.class::cast)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no prepare to " + store + ": " + sent));
  }

  public long preparesTo(StoreId store) {
    return sent.stream()
        .filter(each -> each.to().store().equals(store) && each.request() instanceof Prepare)
        .count();
  }

  /** Stores all batches locally, and delivers the votes of both other replicas. */
  public CoreFixture commitAll() {
    drain().durable().drain();
    while (preparesTo(SECOND) > 0) {
      votes(SECOND);
    }
    while (preparesTo(THIRD) > 0) {
      votes(THIRD);
    }
    return drain();
  }

  /** Returns a fixture that leads a file's first chunk, with batch 0 committed. */
  public static CoreFixture leading() {
    return leading(CoreSettings.DEFAULT);
  }

  public static CoreFixture leading(CoreSettings settings) {
    CoreFixture fixture = new CoreFixture();
    fixture.context.settings = settings;
    fixture.ask(new ChunkRequest.OpenChunk(chunkLedBy(HERE, SECOND, THIRD)));
    fixture.commitAll();
    assertEquals(0, fixture.masterRequests.size());
    return fixture;
  }

  public static WriterId random(int number) {
    return WriterId.random(new Id128(77, number));
  }

  public static AppendRecord record(long sequence, String text) {
    Slice bytes = Slice.of(text.getBytes(StandardCharsets.UTF_8));
    return new AppendRecord(sequence, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH);
  }

  public static Append append(WriterId writer, long previous, AppendRecord... records) {
    return append(writer, 0, previous, records);
  }

  public static Append append(WriterId writer, long epoch, long previous, AppendRecord... records) {
    return new Append(CHUNK, writer, new WriterEpoch(epoch), previous, List.of(records), 0);
  }

  public static Prepare prepare(Position before, PrepareContent content, long committed) {
    return new Prepare(CHUNK, before, content, content.after(before), committed, "");
  }

  /** A server context that a test may change. */
  public static final class MutableContext implements ServerContext {
    public CoreSettings settings = CoreSettings.DEFAULT;
    public long floor;
    public Generation generation = new Generation(1);
    public boolean registered = true;
    public SharedWriterTableBudget tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(64L << 20));

    @Override
    public StoreId store() {
      return HERE;
    }

    @Override
    public Generation generation() {
      return generation;
    }

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public long floor() {
      return floor;
    }

    @Override
    public boolean registered() {
      return registered;
    }

    @Override
    public CoreMeter meter() {
      return CoreMeter.NONE;
    }

    @Override
    public CoreSettings settings() {
      return settings;
    }

    @Override
    public WriterTableBudget tables() {
      return tables;
    }
  }
}
