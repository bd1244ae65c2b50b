package io.oncefs.ops.sim;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.history.NumberedRecord;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application that appends numbered records, several at a time, and does what a careful one
 * would: a named writer goes on behind its last seq after a restart and resolves what it cannot
 * know, if it counts itself; a random-id writer starts over as another one. One that counts also
 * resolves now and then without need, while its appends are under way.
 */
final class SimWriter {
  /** In a hurry, so that they can be forgotten while a run lasts. */
  static final WriterSettings NAMELESS = SimClient.TERMS.withDelivery(10_000_000_000L);

  /** After every how many-th append it loses patience. */
  private static final int IMPATIENT_EVERY = 30;

  private static final int REST_EVERY = 25;

  private static final long REST_NANOS = 300_000_000L;

  private final Simulation run;
  private final Workload workload;
  private final long pauseNanos;
  private final SimClient client;
  private final String path;
  private final FileId file;
  private int number;
  private final boolean named;
  private final SplittableRandom random;
  private long nextNumber = 1;

  /** Numbers up to here were resolved as never written, and are not used again by this client. */
  private long givenUp;

  private long incarnation;
  private long end;
  private int inFlight;
  private boolean opening;
  private @Nullable AppendSession session;

  SimWriter(Simulation run, SimClient client, Simulation.Target target, int number, boolean named) {
    this.run = run;
    this.workload = run.workload();
    this.pauseNanos = workload.pauseMillisMax * 1_000_000L;
    this.client = client;
    this.path = target.path();
    this.file = target.file();
    this.number = number;
    this.named = named;
    this.random = run.cluster().scheduler.random();
  }

  /** The client's process is a new one: everything the old one had under way is unknown. */
  void clientStarted() {
    incarnation++;
    session = null;
    opening = false;
    inFlight = 0;
    becomeAnother();
    later(random.nextLong(pauseNanos));
  }

  /** After a long rest: one without a name may be forgotten by now and begins as another one. */
  void beginAgain() {
    if (session != null && !named) {
      startOver(session);
    } else {
      later(1 + random.nextLong(pauseNanos));
    }
  }

  private void later(long delayNanos) {
    after(delayNanos, this::goOn);
  }

  private void after(long delayNanos, Runnable task) {
    long mine = incarnation;
    run.cluster()
        .scheduler
        .after(
            delayNanos,
            () -> {
              if (mine == incarnation && client.isUp()) {
                task.run();
              }
            });
  }

  private void goOn() {
    if (session == null) {
      open();
      return;
    }
    long rest = run.cluster().restUntilNanos - run.cluster().scheduler.nowNanos();
    if (rest > 0) {
      later(rest + random.nextLong(pauseNanos));
      return;
    }
    if (workload.keepsPace()) {
      keepPace(session);
      return;
    }
    while (inFlight < workload.inFlightMax && run.takeOperation()) {
      append(session);
      if (random.nextInt(2) == 0) {
        later(random.nextLong(pauseNanos));
        return;
      }
    }
  }

  /** One append after the other, until the session ends or enough was asked for. */
  private void keepPace(AppendSession to) {
    if (session != to || run.isOver()) {
      return;
    }
    if (inFlight < workload.inFlightMax && run.takeOperation()) {
      append(to);
    }
    after(random.nextLong(pauseNanos), () -> keepPace(to));
  }

  /** At once, but for a writer that never has two appends under way: it takes its time. */
  private void goOnInTime() {
    if (workload.rests() && random.nextInt(REST_EVERY) == 0) {
      later(random.nextLong(REST_NANOS));
    } else if (workload.inFlightMax == 1) {
      later(random.nextLong(pauseNanos));
    } else if (!workload.keepsPace()) {
      goOn();
    }
  }

  private void open() {
    if (opening || run.isOver()) {
      return;
    }
    opening = true;
    CompletableFuture<AppendSession> opened =
        named
            ? client.session().appender(file, "writer-" + number, workload.named())
            : client.session().appender(file, NAMELESS);
    on(
        opened,
        found -> {
          opening = false;
          session = found;
          if (named) {
            nextNumber = 1 + Math.max(givenUp, found.lastSequence());
          }
          goOn();
        },
        failure -> {
          opening = false;
          later(pauseNanos);
        });
  }

  private void append(AppendSession to) {
    NumberedRecord record = record(nextNumber++);
    long ifLength =
        random.nextInt(workload.conditionEvery) == 0 ? condition() : AppendRecord.ANY_LENGTH;
    long now = run.cluster().scheduler.nowNanos();
    run.history().asked(path, record, now);
    inFlight++;
    on(
        to.append(counts() ? record.number() : 0, Slice.of(record.bytes()), ifLength),
        done -> {
          inFlight--;
          acknowledged(to, record, done);
          goOnInTime();
        },
        failure -> {
          inFlight--;
          failed(to, record, failure);
        });
    if (counts() && random.nextInt(IMPATIENT_EVERY) == 0) {
      resolveAmongOthers(to);
    }
  }

  private boolean counts() {
    return named && workload.countsItself(number);
  }

  /** Sometimes what the writer knows to be the end, which nobody else may have moved. */
  private long condition() {
    return random.nextBoolean() ? end : random.nextLong(100_000);
  }

  /** The same record has the same size whenever it is made again. */
  private NumberedRecord record(long recordNumber) {
    long filler =
        Math.floorMod((number * 31L + recordNumber) * 2_654_435_761L, (long) workload.fillerMax);
    return new NumberedRecord(number, recordNumber, NumberedRecord.SIZE_MIN + (int) filler);
  }

  private void acknowledged(AppendSession by, NumberedRecord record, Appended done) {
    end = done.offset() + done.length();
    if (named && !counts() && !run.history().isNewPlace(path, done.offset())) {
      run.anomaly(record + " was acknowledged at " + done.offset() + ", as another append was");
    }
    if (run.history().acknowledged(record, run.cluster().scheduler.nowNanos(), done.offset())) {
      run.anomaly(record + " was said never to come and then acknowledged at " + done.offset());
    }
    run.cluster().oracle.acknowledged(file, by.writer(), done.sequence(), done.offset());
  }

  private void failed(AppendSession by, NumberedRecord record, Failure failure) {
    switch (failure.kind()) {
      case PRECONDITION_FAILED -> {
        run.history().refused(record, run.cluster().scheduler.nowNanos());
        goOnInTime();
      }
      case OUTCOME_UNKNOWN, CLOSED -> {
        run.history().unknown();
        if (counts()) {
          resolve(by, record);
        } else {
          startOver(by);
        }
      }
      case WRITER_FENCED, WRITER_EXPIRED, OUT_OF_SEQUENCE -> {
        if (!named) {
          run.anomaly(
              "writer " + number + " has its id to itself, and " + record + " failed: " + failure);
        }
        startOver(by);
      }
      case APPENDER_STOPPED, DEADLINE_EXCEEDED, UNAVAILABLE -> {
        if (!named) {
          run.history().refused(record, run.cluster().scheduler.nowNanos());
        }
        startOver(by);
      }
      default ->
          run.anomaly(
              "writer " + number + ": " + record + " failed in a way that cannot be: " + failure);
    }
  }

  /** What failed without an outcome; then it goes on under a new epoch. */
  private void resolve(AppendSession by, NumberedRecord record) {
    long since = run.cluster().scheduler.nowNanos();
    on(
        by.resolve(record.number()),
        found -> {
          saw(
              found.isPresent()
                  ? CoverageProbe.RESOLVED_TO_PLACE
                  : CoverageProbe.RESOLVED_TO_NEVER);
          resolved(by, record, since, found);
          startOver(by);
        },
        failure -> startOver(by));
  }

  /**
   * One of the last appends, whether it still waits at the client, is under way or has its outcome.
   * The others go on meanwhile, and its own future must not say anything else.
   */
  private void resolveAmongOthers(AppendSession by) {
    int back = random.nextInt(2 * workload.inFlightMax);
    NumberedRecord record = record(Math.max(1, nextNumber - 1 - back));
    long since = run.cluster().scheduler.nowNanos();
    on(
        by.resolve(record.number()),
        found -> {
          if (inFlight > 0) {
            saw(CoverageProbe.RESOLVED_AMONG_OTHERS);
          }
          resolved(by, record, since, found);
        },
        failure -> {
          if (failure.kind() == Failure.Kind.INVALID_ARGUMENT) {
            saw(CoverageProbe.RESOLVE_REFUSED);
          }
        });
  }

  private void resolved(
      AppendSession by, NumberedRecord record, long since, Optional<Appended> found) {
    if (found.isPresent()) {
      acknowledged(by, record, found.get());
      return;
    }
    givenUp = Math.max(givenUp, record.number());
    if (run.history().never(record, since, run.cluster().scheduler.nowNanos())) {
      run.anomaly(record + " was acknowledged and then resolved as never written");
    }
  }

  private void saw(CoverageProbe sighting) {
    run.cluster().watch().sightings().saw(sighting);
  }

  /** Opens anew; a random-id writer becomes another one, whose records have other numbers. */
  private void startOver(AppendSession failed) {
    if (session == failed) {
      session = null;
      becomeAnother();
      client.session().close(failed);
      later(1 + random.nextLong(pauseNanos));
    }
  }

  /** A random-id writer's old records may still arrive: the new ones are somebody else's. */
  private void becomeAnother() {
    if (!named) {
      number = run.freshWriterNumber();
      nextNumber = 1;
    }
  }

  private <T> void on(
      CompletableFuture<T> future, Consumer<T> onValue, Consumer<Failure> onFailure) {
    long mine = incarnation;
    CompletableFuture<Void> unused =
        future.handle(
            (value, thrown) -> {
              if (mine == incarnation) {
                run.guarded(
                    () -> {
                      if (thrown == null) {
                        onValue.accept(value);
                      } else {
                        onFailure.accept(OperationFailed.failureOf(thrown));
                      }
                    });
              }
              return null;
            });
  }
}
