package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.NamedTransactions;
import io.oncefs.client.session.SmallTransactions;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange.AbortTransaction;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Begins transactions, and finds or decides those of any process. It is thread-safe.
 *
 * <p>The decision of a prepared transaction is kept for 14 days, and that of any other for an hour.
 * After that its id is {@link NotFound}.
 */
public final class Transactions {

  /** How long a transaction may stay open unless another timeout is given. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);

  /**
   * What {@link Transaction#prepare} returns for a sequence that is committed already. Committing
   * it returns a duplicate without parts.
   */
  public static final long ALREADY_COMMITTED = -1;

  /**
   * Limits the large buffers of open transactions to a quarter of the heap. A buffer and its copy
   * take up to three times its content. Other transactions are staged.
   */
  final Semaphore largeBuffers =
      new Semaphore(
          (int)
              Math.min(
                  Limits.TRANSACTIONS_UNDECIDED_MAX,
                  Runtime.getRuntime().maxMemory() / 4 / 3 / Limits.PUSHED_BYTES_MAX));

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final AppenderFactory appenders;
  private final NamedTransactions named;

  Transactions(ClusterSession session, NamespaceClient namespace, AppenderFactory appenders) {
    this.named = session.namedTransactions();
    this.session = session;
    this.namespace = namespace;
    this.appenders = appenders;
  }

  /**
   * Begins a transaction like {@link OnceFs#transaction()}.
   *
   * @param timeout after which it is aborted unless it is prepared or decided; at most 7 days
   */
  public Transaction begin(Duration timeout) throws OnceFsException {
    return open("", 0, timeout, null);
  }

  /**
   * Begins a transaction like {@link OnceFs#transaction(String, long)}.
   *
   * @param timeout after which it is aborted unless it is prepared or decided; at most 7 days
   */
  public Transaction begin(String name, long sequence, Duration timeout) throws OnceFsException {
    return open(checked(name), sequence, timeout, null);
  }

  /**
   * Appends to several files, all or nothing, like {@link #append(String, long, Map)} but without a
   * name. The client's own retries append nothing twice, but calling it again does.
   *
   * @throws OutcomeUnknown if it may or may not be committed; read the files to find out
   */
  public CommitResult append(Map<String, byte[]> parts) throws OnceFsException {
    return run("", 0, parts);
  }

  /**
   * Runs a whole transaction. It has the results and the errors of {@link
   * OnceFs#transaction(String, long)} with an append for each part and a commit, and aborts the
   * transaction if one of them fails. It is much faster, because up to 8 MiB for existing files
   * take one request to the masters.
   *
   * @param parts the bytes for each path. The arrays must not change during the call.
   * @throws OutcomeUnknown if it may or may not be committed; repeat the call to find out
   */
  public CommitResult append(String name, long sequence, Map<String, byte[]> parts)
      throws OnceFsException {
    return run(checked(name), sequence, parts);
  }

  private CommitResult run(String name, long sequence, Map<String, byte[]> contents)
      throws OnceFsException {
    List<BeginAndCommit.Part> parts = new ArrayList<>();
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      parts.add(BeginAndCommit.Part.of(each.getKey(), null, Slice.of(each.getValue())));
    }
    // A bad path must fail after the begin, so that the sequence is recorded as aborted.
    boolean sendable = contents.keySet().stream().allMatch(Transactions::isSendable);
    try (Transaction transaction = open(name, sequence, DEFAULT_TIMEOUT, sendable ? parts : null)) {
      for (int i = 0; i < parts.size() && !transaction.wasCommittedAtOnce(); i++) {
        transaction.append(parts.get(i).path(), parts.get(i).bytes().array());
      }
      return transaction.commit();
    }
  }

  private static boolean isSendable(String path) {
    byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
    return bytes.length <= Limits.PATH_BYTES_MAX
        && new String(bytes, StandardCharsets.UTF_8).equals(path);
  }

  private Transaction open(
      String name, long sequence, Duration timeout, @Nullable List<BeginAndCommit.Part> parts)
      throws OnceFsException {
    long millis = millis(timeout);
    Function<RequestId, MasterRequest.Change> begin =
        request -> new BeginTransaction(request, name, sequence, millis);
    try {
      MasterReply.Transaction begun =
          !name.isEmpty()
              ? ExceptionMapper.await(named.begin(name, sequence, millis, parts))
              : parts == null
                  ? step(begin)
                  : ExceptionMapper.await(
                      session.smallTransactions().beginAndCommit(begin, null, parts));
      return new Transaction(
          this, new StagedParts(this, begun.status().id(), namespace, appenders), begun);
    } catch (DeadlineExceeded inDoubt) {
      throw nothingAppended(inDoubt);
    } catch (OutcomeUnknown inDoubt) {
      throw new OutcomeUnknown(
          "the transaction may or may not be committed; "
              + (name.isEmpty()
                  ? "look for its bytes before you repeat it: "
                  : "run the same sequence again to find out: ")
              + inDoubt.getMessage(),
          "",
          0);
    } catch (PreconditionFailed passed) {
      throw new OutOfSequence(String.valueOf(passed.getMessage()), passed.length());
    }
  }

  /**
   * Commits a prepared transaction. Committing it again returns a duplicate.
   *
   * @throws InvalidArgument if it is open
   * @throws NotFound if the id is unknown, or a file of the transaction was deleted
   * @see Transaction#commit
   */
  public CommitResult commit(long id) throws OnceFsException {
    return id == ALREADY_COMMITTED
        ? new CommitResult(0, true, List.of(), false)
        : result(commit(id, null));
  }

  /**
   * Aborts an open or prepared transaction. Aborting it again has no effect.
   *
   * @throws TransactionCommitted if it is committed
   * @throws NotFound if the id is unknown
   */
  public void abort(long id) throws OnceFsException {
    if (id == ALREADY_COMMITTED || tryAbort(id).status().state() == State.COMMITTED) {
      throw new TransactionCommitted("the transaction is committed and cannot be aborted");
    }
  }

  /**
   * Returns the status of a transaction.
   *
   * @throws NotFound if the id is unknown
   */
  public TransactionInfo get(long id) throws OnceFsException {
    return info(ask(new MasterRequest.GetTransaction(id)));
  }

  /** Returns the open and prepared transactions, oldest first. */
  public List<TransactionInfo> list() throws OnceFsException {
    List<TransactionInfo> all = new ArrayList<>();
    for (MasterReply.Transactions page :
        Pages.all(session, MasterRequest.ListTransactions::new, MasterReply.Transactions.class)) {
      page.transactions().forEach(each -> all.add(info(each)));
    }
    return all;
  }

  /**
   * Returns the last committed sequence of a name, or 0 if there is none. A restarted producer
   * continues after it, and so does one that got {@link RolledBack}.
   */
  public long lastSequence(String name) throws OnceFsException {
    return ExceptionMapper.await(named.lastSequence(checked(name)));
  }

  /**
   * States the committed sequence after which a producer continues, in place of what this client
   * remembers of the name. A producer that stores its own position calls it after a restart.
   * Nothing is sent, but the next transaction throws {@link RolledBack} if it would skip sequences
   * up to this one that the name has lost.
   *
   * @param sequence from 0, for none, to {@link Appender#SEQUENCE_MAX}
   * @throws InvalidArgument if the name or the sequence is invalid
   */
  public void resumeAfter(String name, long sequence) throws OnceFsException {
    if (sequence < 0 || sequence > Limits.TRANSACTION_SEQUENCE_MAX) {
      throw new InvalidArgument(
          "the sequence to resume after must be between 0 and "
              + Limits.TRANSACTION_SEQUENCE_MAX
              + "; got "
              + sequence);
    }
    named.resumeAfter(checked(name), sequence);
  }

  /** Like {@link #lastSequence}, but does not count as the producer's reading of it. */
  long lastCommitted(String name) throws OnceFsException {
    try {
      return ask(new MasterRequest.GetLastCommit(name)).sequence();
    } catch (NotFound none) {
      return 0;
    }
  }

  private TransactionStatus ask(MasterRequest.Query query) throws OnceFsException {
    return ExceptionMapper.await(session.ask(query, MasterReply.Transaction.class)).status();
  }

  MasterReply.Transaction step(Function<RequestId, MasterRequest.Change> step)
      throws OnceFsException {
    return await(session.change(step, MasterReply.Transaction.class));
  }

  private MasterReply.Transaction await(CompletableFuture<MasterReply.Transaction> step)
      throws OnceFsException {
    MasterReply.Transaction reply = ExceptionMapper.await(step);
    named.onReported(reply.status());
    return reply;
  }

  MasterReply.Transaction tryAbort(long id) throws OnceFsException {
    return step(request -> new AbortTransaction(request, id));
  }

  /** Aborts a transaction whose commit is in doubt, and returns its decision. */
  MasterReply.Transaction abortOrFind(long id) throws OnceFsException {
    try {
      return tryAbort(id);
    } catch (DeadlineExceeded | Unavailable inDoubt) {
      throw outcomeUnknown(id, inDoubt);
    }
  }

  MasterReply.Transaction commit(long id, @Nullable List<Long> lengths) throws OnceFsException {
    return awaitCommit(
        id,
        session.change(
            request -> new CommitTransaction(request, id, lengths), MasterReply.Transaction.class));
  }

  /** Commits parts that were not staged. Returns null if the masters refuse that. */
  MasterReply.@Nullable Transaction commitSmall(long id, List<SmallPart> parts)
      throws OnceFsException {
    CompletableFuture<MasterReply.Transaction> commit =
        session.smallTransactions().commit(id, parts);
    try {
      if (ExceptionMapper.await(Steps.unless(SmallTransactions.MUST_STAGE, commit)).isEmpty()) {
        return null;
      }
    } catch (DeadlineExceeded inDoubt) {
      throw outcomeUnknown(id, inDoubt);
    }
    return awaitCommit(id, commit);
  }

  private MasterReply.Transaction awaitCommit(
      long id, CompletableFuture<MasterReply.Transaction> commit) throws OnceFsException {
    try {
      return unlessAborted(await(commit));
    } catch (DeadlineExceeded inDoubt) {
      throw outcomeUnknown(id, inDoubt);
    }
  }

  static OutcomeUnknown outcomeUnknown(long id, OnceFsException cause) {
    return new OutcomeUnknown(
        "transaction "
            + id
            + " may or may not be committed; commit it again or run `oncefs txn show "
            + id
            + "` to find out: "
            + cause.getMessage(),
        "",
        0);
  }

  static MasterReply.Transaction unlessAborted(MasterReply.Transaction reply)
      throws TransactionAborted {
    TransactionInfo info = info(reply.status());
    String how =
        switch (info.state()) {
          case OPEN, PREPARED, COMMITTED -> null;
          case ABORTED -> "on request";
          case FENCED -> "because another transaction took over the name " + info.name();
          case EXPIRED -> "at its deadline";
        };
    if (how == null) {
      return reply;
    }
    throw new TransactionAborted("transaction " + info.id() + " was aborted " + how, info.state());
  }

  /** Before the commit, a request with an unknown outcome cannot have appended anything. */
  static Unavailable nothingAppended(OnceFsException inDoubt) {
    Unavailable failure =
        new Unavailable(
            "the transaction appended nothing, because the cluster did not answer in time");
    failure.initCause(inDoubt);
    return failure;
  }

  static CommitResult result(MasterReply.Transaction committed) {
    TransactionInfo info = info(committed.status());
    return new CommitResult(info.id(), !committed.changed(), info.parts(), false);
  }

  private static TransactionInfo info(TransactionStatus status) {
    return new TransactionInfo(
        status.id(),
        status.name(),
        status.sequence(),
        TransactionInfo.State.valueOf(status.state().name()),
        status.createdMillis(),
        status.deadlineMillis(),
        status.parts().stream()
            .filter(each -> !each.isOutline())
            .map(each ->
                new TransactionPart(
                    each.path(), each.target().value(), each.offset(), each.length()))
            .toList());
  }

  static long millis(Duration timeout) throws InvalidArgument {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0
        || timeout.compareTo(Duration.ofMillis(Limits.TRANSACTION_TIMEOUT_MILLIS_MAX)) > 0) {
      throw new InvalidArgument("a transaction's timeout must be between 1 ms and 7 days");
    }
    return timeout.toMillis();
  }

  private static String checked(String name) throws InvalidArgument {
    byte[] bytes = Objects.requireNonNull(name, "name").getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0
        || bytes.length > Limits.NAME_BYTES_MAX
        || !new String(bytes, StandardCharsets.UTF_8).equals(name)) {
      throw new InvalidArgument(
          "a transaction name must be 1 to " + Limits.NAME_BYTES_MAX + " bytes of valid Unicode");
    }
    return name;
  }
}
