package io.oncefs.ops.sim;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.client.session.write.ReusedIdentity;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.history.NumberedRecord;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application that pipelines numbered records and recovers as a careful one would. After a
 * restart, a named writer continues from its last sequence number, and a random-id writer takes a
 * new id. A writer that assigns its own sequence numbers resolves unknown outcomes, and sometimes
 * also resolves appends that are still in flight.
 */
final class SimWriter {
  /** Random-id writers have a short delivery timeout, so that they can expire within a run. */
  static final WriterSettings RANDOM_ID_SETTINGS =
      SimClient.WRITER_SETTINGS.withDelivery(10_000_000_000L);

  /** On average, one in this many appends is followed by an unneeded resolve. */
  private static final int RESOLVE_EVERY = 30;

  /** On average, a reused writer closes its appender right after one in this many appends. */
  private static final int CLOSE_EVERY = 6;

  private static final int IDLE_EVERY = 25;

  private static final long IDLE_NANOS = 300_000_000L;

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

  /**
   * The highest number that was resolved as never written. This client does not reuse numbers up to
   * it.
   */
  private long highestAbandoned;

  private long incarnation;
  private long end;
  private int inFlight;
  private boolean opening;
  private @Nullable AppendSession session;

  /** The id that all appenders of this process use, or null if each has its own. */
  private @Nullable ReusedIdentity reused;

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

  /**
   * Starts writing after the client has started. The outcomes of the previous process's appends are
   * unknown.
   */
  void clientStarted() {
    incarnation++;
    session = null;
    opening = false;
    inFlight = 0;
    reused = !named && run.cluster().manyLogs ? new ReusedIdentity() : null;
    renewIdentity();
    proceedAfter(random.nextLong(pauseNanos));
  }

  /**
   * Resumes after a long pause. A random-id writer may have expired by now, so it takes a new id.
   */
  void resume() {
    if (session != null && !named) {
      reopen(session);
    } else {
      proceedAfter(1 + random.nextLong(pauseNanos));
    }
  }

  private void proceedAfter(long delayNanos) {
    after(delayNanos, this::proceed);
  }

  private void after(long delayNanos, Runnable task) {
    long myIncarnation = incarnation;
    run.cluster()
        .scheduler
        .after(
            delayNanos,
            () -> {
              if (myIncarnation == incarnation && client.isUp()) {
                task.run();
              }
            });
  }

  private void proceed() {
    if (session == null) {
      open();
      return;
    }
    long idleNanos = run.cluster().idleUntilNanos - run.cluster().scheduler.nowNanos();
    if (idleNanos > 0) {
      proceedAfter(idleNanos + random.nextLong(pauseNanos));
      return;
    }
    if (workload.keepsPace()) {
      keepPace(session);
      return;
    }
    while (inFlight < workload.inFlightMax && run.takeOperation()) {
      append(session);
      if (random.nextInt(2) == 0) {
        proceedAfter(random.nextLong(pauseNanos));
        return;
      }
    }
    if (inFlight == 0 && run.isDisrupted()) {
      // No outcome will wake it, and the run will allow further appends.
      proceedAfter(IDLE_NANOS);
    }
  }

  /** Appends at a steady pace until the session or the run ends. */
  private void keepPace(AppendSession appender) {
    if (session != appender || run.isOver()) {
      return;
    }
    if (inFlight < workload.inFlightMax && run.takeOperation()) {
      append(appender);
    }
    after(random.nextLong(pauseNanos), () -> keepPace(appender));
  }

  /** Continues after an outcome, either at once or after the pause that the workload asks for. */
  private void proceedAfterOutcome() {
    if (workload.idles() && random.nextInt(IDLE_EVERY) == 0) {
      proceedAfter(random.nextLong(IDLE_NANOS));
    } else if (workload.inFlightMax == 1) {
      proceedAfter(random.nextLong(pauseNanos));
    } else if (!workload.keepsPace()) {
      proceed();
    }
  }

  private void open() {
    if (opening || run.isOver()) {
      return;
    }
    opening = true;
    CompletableFuture<AppendSession> opened =
        named
            ? client
                .session()
                .appender(file, "writer-" + number, workload.namedWriterSettings(number))
            : openUnnamed();
    on(
        opened,
        found -> {
          opening = false;
          session = found;
          if (named) {
            nextNumber = 1 + Math.max(highestAbandoned, found.lastSequence());
          }
          if (reused == null) {
            proceed();
          } else {
            // A late record of the previous appender can arrive meanwhile.
            proceedAfter(random.nextLong(pauseNanos));
          }
        },
        failure -> {
          opening = false;
          proceedAfter(pauseNanos);
        });
  }

  private CompletableFuture<AppendSession> openUnnamed() {
    return reused == null
        ? client.session().appender(file, RANDOM_ID_SETTINGS)
        : client.session().appender(file, reused, RANDOM_ID_SETTINGS);
  }

  private void append(AppendSession appender) {
    NumberedRecord record = record(nextNumber++);
    long ifLength =
        random.nextInt(workload.conditionEvery) == 0 ? condition() : AppendRecord.ANY_LENGTH;
    long now = run.cluster().scheduler.nowNanos();
    run.history().submitted(path, record, now);
    inFlight++;
    on(
        appender.append(
            assignsSequences() ? record.number() : 0, Slice.of(record.bytes()), ifLength),
        done -> {
          inFlight--;
          acknowledged(appender, record, done);
          proceedAfterOutcome();
        },
        failure -> {
          inFlight--;
          failed(appender, record, failure);
        });
    if (assignsSequences() && random.nextInt(RESOLVE_EVERY) == 0) {
      resolveRecent(appender);
    } else if (reused != null && random.nextInt(CLOSE_EVERY) == 0) {
      // The record may still be on its way when the next appender reads the writer's row.
      after(random.nextLong(pauseNanos / 10), () -> reopen(appender));
    }
  }

  private boolean assignsSequences() {
    return named && workload.assignsSequences(number);
  }

  /**
   * Returns a length condition: either the last known end of the file, which may still hold, or a
   * random value.
   */
  private long condition() {
    return random.nextBoolean() ? end : random.nextLong(100_000);
  }

  /** Returns a record whose size depends only on its writer and number. */
  private NumberedRecord record(long recordNumber) {
    long filler =
        Math.floorMod((number * 31L + recordNumber) * 2_654_435_761L, (long) workload.fillerMax);
    return new NumberedRecord(number, recordNumber, NumberedRecord.SIZE_MIN + (int) filler);
  }

  private void acknowledged(AppendSession appender, NumberedRecord record, Appended done) {
    end = done.offset() + done.length();
    if (!named) {
      run.checks().complete(Check.UNNAMED_APPEND);
    }
    if (named && !assignsSequences() && !run.history().isNewOffset(path, done.offset())) {
      run.anomaly(record + " was acknowledged at " + done.offset() + ", as another append was");
    }
    if (run.history().acknowledged(record, run.cluster().scheduler.nowNanos(), done.offset())) {
      run.anomaly(record + " was refused for good and then acknowledged at " + done.offset());
    }
    run.cluster().oracle.acknowledged(file, appender.writer(), done.sequence(), done.offset());
  }

  private void failed(AppendSession appender, NumberedRecord record, Failure failure) {
    switch (failure.kind()) {
      case PRECONDITION_FAILED -> {
        run.history().refused(record, run.cluster().scheduler.nowNanos());
        proceedAfterOutcome();
      }
      case OUTCOME_UNKNOWN, CLOSED -> {
        run.history().unknown();
        if (assignsSequences()) {
          resolve(appender, record);
        } else {
          reopen(appender);
        }
      }
      case WRITER_FENCED, WRITER_EXPIRED, OUT_OF_SEQUENCE -> {
        if (reused != null && failure.kind() != Failure.Kind.WRITER_FENCED) {
          run.checks()
              .excuse(
                  failure.kind() == Failure.Kind.WRITER_EXPIRED
                      ? Excuse.REUSED_WRITER_EXPIRED
                      : Excuse.REUSED_WRITER_OVERTAKEN);
          run.history().refused(record, run.cluster().scheduler.nowNanos());
        } else if (!named) {
          run.anomaly(
              "writer " + number + " has its id to itself, and " + record + " failed: " + failure);
        }
        reopen(appender);
      }
      case APPENDER_STOPPED, DEADLINE_EXCEEDED, UNAVAILABLE -> {
        if (!named) {
          run.history().refused(record, run.cluster().scheduler.nowNanos());
        }
        reopen(appender);
      }
      default ->
          run.anomaly("writer " + number + ": " + record + " failed unexpectedly: " + failure);
    }
  }

  /** Resolves an append with an unknown outcome, and then reopens the writer in a new epoch. */
  private void resolve(AppendSession appender, NumberedRecord record) {
    long since = run.cluster().scheduler.nowNanos();
    on(
        appender.resolve(record.number()),
        found -> {
          hit(
              found.isPresent()
                  ? CoverageProbe.RESOLVED_TO_PLACE
                  : CoverageProbe.RESOLVED_TO_NEVER);
          resolved(appender, record, since, found);
          reopen(appender);
        },
        failure -> reopen(appender));
  }

  /**
   * Resolves a recent append, which may be queued, in flight or complete, while others continue.
   * The result must agree with that append's own future.
   */
  private void resolveRecent(AppendSession appender) {
    int back = random.nextInt(2 * workload.inFlightMax);
    NumberedRecord record = record(Math.max(1, nextNumber - 1 - back));
    long since = run.cluster().scheduler.nowNanos();
    on(
        appender.resolve(record.number()),
        found -> {
          if (inFlight > 0) {
            hit(CoverageProbe.RESOLVED_AMONG_OTHERS);
          }
          resolved(appender, record, since, found);
        },
        failure -> {
          if (failure.kind() == Failure.Kind.INVALID_ARGUMENT) {
            hit(CoverageProbe.RESOLVE_REFUSED);
          }
        });
  }

  private void resolved(
      AppendSession appender, NumberedRecord record, long since, Optional<Appended> found) {
    if (found.isPresent()) {
      acknowledged(appender, record, found.get());
      return;
    }
    highestAbandoned = Math.max(highestAbandoned, record.number());
    if (run.history().resolvedAsUnwritten(record, since, run.cluster().scheduler.nowNanos())) {
      run.anomaly(record + " was acknowledged and then resolved as never written");
    }
  }

  private void hit(CoverageProbe probe) {
    run.cluster().coverage().counts().hit(probe);
  }

  /** Reopens the writer. A random-id writer takes a new identity. */
  private void reopen(AppendSession failed) {
    if (session == failed) {
      session = null;
      renewIdentity();
      client.session().close(failed);
      proceedAfter(1 + (reused == null ? random.nextLong(pauseNanos) : 0));
    }
  }

  /** Gives a random-id writer a new number, because its old records may still arrive. */
  private void renewIdentity() {
    if (!named) {
      number = run.freshWriterNumber();
      nextNumber = 1;
    }
  }

  private <T> void on(
      CompletableFuture<T> future, Consumer<T> onValue, Consumer<Failure> onFailure) {
    long myIncarnation = incarnation;
    CompletableFuture<Void> _ =
        future.handle((value, thrown) -> {
          if (myIncarnation == incarnation) {
            run.guarded(() -> {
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
