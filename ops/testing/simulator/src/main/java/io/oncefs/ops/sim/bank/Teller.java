package io.oncefs.ops.sim.bank;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.NamedTransactions;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange.AbortTransaction;
import io.oncefs.protocol.TransactionChange.AddTransactionParts;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionChange.PrepareTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes numbered transfers. Two tellers may share a name, and then fence each other. Besides the
 * crashes of its process, it drops a transaction between any two steps and runs the sequence again.
 */
final class Teller extends BankActor {

  private static final int APPEND_BYTES = 30_000;

  private final int number;

  /** The position in its input, which survives a restart. */
  private long sequence = 1;

  /** The session of the process to which it has stated its position. */
  private @Nullable ClusterSession resumedIn;

  /** Its position at its last start. If that was only prepared, it rewinds without a loss. */
  private long resumedAfter;

  Teller(BankWorkload bank, SimClient client, int number) {
    super(bank, client);
    this.number = number;
  }

  @Override
  protected void act() {
    bank.attempted();
    // Sometimes repeat an earlier sequence, like a teller that did not save its position.
    Posting transfer =
        new Posting(
            number, Math.max(1, sequence - (random.nextInt(6) == 0 ? 1 + random.nextInt(2) : 0)));
    long timeoutMillis = anyTimeout();
    List<BeginAndCommit.Part> parts = random.nextInt(5) < 2 ? partsOf(transfer) : null;
    CompletableFuture<MasterReply.Transaction> sent =
        named().begin(name(), transfer.sequence(), timeoutMillis, parts);
    await(
        sent,
        begun -> {
          if (BeginAndCommit.hasCommitted(sent.join())) {
            onRoundEnded(begun);
          } else if (begun.state() == State.OPEN) {
            if (parts != null) {
              hit(CoverageProbe.TRANSFER_ONLY_BEGUN);
            }
            unlessDropped(() -> chooseFiles(begun.id(), transfer));
          } else if (begun.state() == State.PREPARED) {
            hit(CoverageProbe.TRANSFER_RESUMED);
            commit(begun.id(), null);
          } else {
            hit(CoverageProbe.TRANSFER_DUPLICATE);
            ended(begun);
          }
        });
  }

  private List<BeginAndCommit.Part> partsOf(Posting transfer) {
    Stream<String> journal =
        random.nextInt(4) == 0 ? Stream.of(BankWorkload.JOURNAL) : Stream.empty();
    return Stream.concat(transfer.accounts().stream().map(BankWorkload::path), journal)
        .map(path -> BeginAndCommit.Part.of(path, null, Slice.of(transfer.bytes())))
        .toList();
  }

  private String name() {
    return Integer.toString(number);
  }

  private NamedTransactions named() {
    NamedTransactions named = session().namedTransactions();
    if (resumedIn != session()) {
      resumedIn = session();
      resumedAfter = sequence - 1;
      named.resumeAfter(name(), resumedAfter);
    }
    return named;
  }

  @Override
  void onReported(TransactionStatus status, long beganNanos) {
    super.onReported(status, beganNanos);
    named().onReported(status);
  }

  private void rewind() {
    then(
        named().lastSequence(name()),
        last -> {
          sequence = last + 1;
          next();
        },
        failure -> next());
  }

  /**
   * A client cannot tell that a restore has lost nothing, if its commit is overtaken and too old to
   * be looked up.
   */
  private boolean isUnprovable(Failure failure) {
    return bank.checks()
        .excuseIf(
            failure.reason() == Reason.Plain.COMMITS_REPLACED
                && site().read(rows -> new ChunkIndex(rows).hasRestoredChunks()),
            Excuse.OVERTAKEN_AFTER_RESTORE);
  }

  /** Rewinds after a loss, and skips a sequence that was aborted and then overtaken. */
  @Override
  void failed(Failure failure) {
    if (failure.kind() == Failure.Kind.ROLLED_BACK) {
      bank.require(
          site().rollback.hasHappened() || failure.detail() < resumedAfter || isUnprovable(failure),
          "nothing was lost, but",
          failure);
      rewind();
      return;
    }
    if (failure.kind() == Failure.Kind.PRECONDITION_FAILED && failure.detail() > 0) {
      sequence = Math.max(sequence, failure.detail() + 1);
    }
    next();
  }

  private long anyTimeout() {
    return random.nextInt(8) == 0 ? 1 + random.nextInt(100) : 5_000;
  }

  private void unlessDropped(Runnable nextStep) {
    switch (random.nextInt(16)) {
      case 0 -> next();
      case 1, 2, 3 -> pause(nextStep);
      default -> nextStep.run();
    }
  }

  /** Some transfers also go to the journal, which the coordinator changes. */
  private void chooseFiles(long id, Posting transfer) {
    List<FileId> targets = new ArrayList<>();
    transfer.accounts().forEach(each -> targets.add(bank.accounts(site()).get(each)));
    if (random.nextInt(3) > 0) {
      write(id, transfer, targets);
      return;
    }
    then(
        session()
            .change(
                request ->
                    new MasterRequest.CreateFile(
                        request, BankWorkload.JOURNAL, BankWorkload.OPTIONS, true, false),
                MasterReply.Status.class),
        journal -> {
          targets.add(journal.status().file());
          write(id, transfer, targets);
        },
        failure -> next());
  }

  /** Most transfers are sent with their commit, and staged only if the masters ask for it. */
  private void write(long id, Posting transfer, List<FileId> targets) {
    if (random.nextInt(3) == 0) {
      addParts(id, transfer, targets);
      return;
    }
    long began = now();
    Slice bytes = Slice.of(transfer.bytes());
    List<SmallPart> parts =
        targets.stream().map(each -> new SmallPart(each, bytes, bytes.crc32c(), null)).toList();
    then(
        session().smallTransactions().commit(id, parts),
        reply -> {
          onReported(reply.status(), began);
          onRoundEnded(reply.status());
        },
        failure -> {
          if (failure.kind() == Failure.Kind.PRECONDITION_FAILED) {
            hit(CoverageProbe.TRANSFER_STAGED_INSTEAD);
            addParts(id, transfer, targets);
          } else {
            next();
          }
        });
  }

  private void onRoundEnded(TransactionStatus status) {
    if (status.state() == State.COMMITTED && bank.hasAttemptsLeft() && random.nextInt(4) > 0) {
      // Goes on without a pause, so that rounds follow each other and have several members.
      sequence = Math.max(sequence, status.sequence() + 1);
      act();
    } else {
      unlessDropped(() -> ended(status));
    }
  }

  private void addParts(long id, Posting transfer, List<FileId> targets) {
    List<NewPart> parts =
        targets.stream().map(each -> new NewPart(each, BankWorkload.OPTIONS.chunkBytes())).toList();
    step(
        request -> new AddTransactionParts(request, id, parts),
        status -> {
          if (status.state() == State.OPEN) {
            unlessDropped(() -> stage(status, transfer.bytes()));
          } else {
            next();
          }
        });
  }

  private void stage(TransactionStatus status, byte[] bytes) {
    List<Long> lengths = Collections.nCopies(status.parts().size(), (long) bytes.length);
    CompletableFuture<?>[] written =
        status.parts().stream()
            .map(each -> write(session(), each.staged(), bytes))
            .toArray(CompletableFuture<?>[]::new);
    // Sometimes the client does not wait for all its appends. The masters must not depend on
    // clients waiting.
    then(
        CompletableFuture.allOf(
            Arrays.copyOf(written, random.nextInt(8) == 0 ? 1 : written.length)),
        done -> unlessDropped(() -> decide(status.id(), lengths)),
        failure -> next());
  }

  private static CompletableFuture<?> write(ClusterSession session, FileId staged, byte[] bytes) {
    return session
        .appender(staged, SimClient.WRITER_SETTINGS)
        .thenCompose(appender -> {
          List<CompletableFuture<?>> appends = new ArrayList<>();
          for (int at = 0; at < bytes.length; at += APPEND_BYTES) {
            Slice piece = Slice.of(bytes).slice(at, Math.min(APPEND_BYTES, bytes.length - at));
            appends.add(appender.append(0, piece, ChunkRequest.AppendRecord.ANY_LENGTH));
          }
          return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
              .whenComplete((done, failed) -> session.close(appender));
        });
  }

  private void decide(long id, List<Long> lengths) {
    switch (random.nextInt(10)) {
      case 0 -> step(request -> new AbortTransaction(request, id), this::ended);
      case 1, 2, 3, 4 -> prepare(id, lengths);
      default -> commit(id, lengths);
    }
  }

  private void prepare(long id, List<Long> lengths) {
    long timeoutMillis = anyTimeout();
    step(
        request -> new PrepareTransaction(request, id, lengths, timeoutMillis),
        status -> {
          if (status.state() != State.PREPARED) {
            ended(status);
          } else if (random.nextInt(3) == 0) {
            // The teller leaves the decision to the coordinator, and continues.
            sequence = Math.max(sequence, status.sequence() + 1);
            next();
          } else {
            unlessDropped(() -> commit(id, null));
          }
        });
  }

  private void commit(long id, @Nullable List<Long> lengths) {
    step(
        request -> new CommitTransaction(request, id, lengths),
        status -> unlessDropped(() -> ended(status)));
  }

  private void ended(TransactionStatus status) {
    if (status.state() == State.COMMITTED) {
      sequence = Math.max(sequence, status.sequence() + 1);
    }
    next();
  }
}
