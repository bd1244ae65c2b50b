package io.oncefs.client;

import io.oncefs.client.core.Duplicates;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TransactionChange.PrepareTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to several files, all or nothing. Its bytes are invisible until the commit, and then
 * appear in all files at one instant. All bytes for one file stay together, in the order of the
 * calls. A transaction is thread-safe.
 *
 * <pre>{@code
 * try (Transaction txn = fs.transaction("orders-job", 42)) {
 *   txn.append("/orders", order);
 *   txn.append("/audit", entry);
 *   CommitResult result = txn.commit();
 * }
 * }</pre>
 *
 * <p>One transaction can append 64 GiB to 1,000 files, in bounded memory. Up to 8 MiB are committed
 * in the files' open chunks. A larger or a prepared transaction adds at least one chunk to each
 * file, and costs much more. If all bytes are at hand, {@link Transactions#append(String, long,
 * java.util.Map)} is faster.
 *
 * <p>If an append fails, it throws the cause and the transaction is aborted. Every method except
 * {@link #abort} and {@link #close} throws {@link TransactionAborted} once it finds the transaction
 * aborted, and {@link IllegalStateException} if it is called out of order.
 */
public final class Transaction implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Transaction.class);

  /** How long a prepared transaction waits for its decision unless another timeout is given. */
  public static final Duration DEFAULT_PREPARED_TIMEOUT = Duration.ofDays(1);

  private static final int COPY_BYTES = 64 << 10;

  private final Transactions transactions;
  private final StagedParts parts;
  private final long id;
  private final boolean duplicate;

  /** The answer to the begin. For a duplicate, that is the earlier transaction. */
  private final TransactionStatus begun;

  /** Why the earlier transaction cannot stand for the bytes of this duplicate; null if it can. */
  private @Nullable String mismatch;

  /** The last state that the masters reported. */
  private State state;

  /** The lengths of the parts, once no more can be appended. */
  private @Nullable List<Long> lengths;

  private @Nullable CommitResult result;

  /**
   * Whether the parts were sent with a commit, which may still take effect until they are staged.
   */
  private boolean sentSmall;

  /** Set when this client gives the transaction up. It never asks for a commit afterwards. */
  private boolean abandoned;

  Transaction(Transactions transactions, StagedParts parts, MasterReply.Transaction begun) {
    this.transactions = transactions;
    this.parts = parts;
    this.begun = begun.status();
    this.id = begun.status().id();
    this.state = begun.status().state();
    this.duplicate = !begun.changed();
    this.result = state == State.COMMITTED ? Transactions.result(begun) : null;
  }

  /** Returns its id for {@link Transactions} and {@code oncefs txn}; see {@link CommitResult}. */
  public long id() {
    return id;
  }

  /**
   * Returns whether this name and sequence were already prepared or committed. Appends then only
   * check that the earlier transaction has bytes for their files, and {@link #commit} completes it.
   * The bytes themselves are not compared.
   */
  public boolean isDuplicate() {
    return duplicate;
  }

  /**
   * Adds bytes for a file. A missing file is created empty at once, with its parent directories,
   * and stays if the transaction is aborted.
   *
   * @throws IsADirectory if the path is a directory
   * @throws FileFinished if the file is final
   * @throws LimitExceeded if the transaction would have too many files or bytes
   * @throws OutOfSequence if the sequence was already used for other files
   */
  public void append(String path, byte[] bytes) throws OnceFsException {
    append(path, bytes, 0, bytes.length);
  }

  /** Adds a range of an array, like {@link #append(String, byte[])}. */
  public synchronized void append(String path, byte[] bytes, int offset, int length)
      throws OnceFsException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (isAppendable()) {
      write(part(path), bytes, offset, length);
    } else if (length > 0) {
      requireRepeated(path);
    }
  }

  /**
   * Adds all bytes of a stream, like {@link #append(String, byte[])}. This is the way to make a
   * single append that is larger than a record or a chunk. The stream is not closed, and a
   * {@linkplain #isDuplicate duplicate} reads at most one byte of it.
   *
   * @throws IOException if the stream fails; the transaction is then aborted
   */
  public synchronized void append(String path, InputStream content) throws IOException {
    Objects.requireNonNull(content, "content");
    if (!isAppendable()) {
      if (!Duplicates.hasBytesFor(begun, path) && content.read() >= 0) {
        requireRepeated(path);
      }
      return;
    }
    StagedParts.Part part = part(path);
    byte[] block = new byte[COPY_BYTES];
    boolean complete = false;
    try {
      for (int count = content.read(block); count >= 0; count = content.read(block)) {
        write(part, block, 0, count);
      }
      complete = true;
    } finally {
      if (!complete) {
        close();
      }
    }
  }

  /** Whether the request that began it has also committed it. */
  boolean wasCommittedAtOnce() {
    return !duplicate && begun.state() == State.COMMITTED;
  }

  private void requireRepeated(String path) throws OnceFsException {
    if (!Duplicates.hasBytesFor(begun, path)) {
      mismatch = Duplicates.describeMismatch(begun, path);
      requireNoMismatch();
    }
  }

  private void requireNoMismatch() throws OnceFsException {
    if (mismatch != null) {
      throw new OutOfSequence(mismatch, transactions.lastCommitted(begun.name()));
    }
  }

  private boolean isAppendable() throws TransactionAborted {
    requireNotAbandoned();
    if (lengths != null || sentSmall) {
      throw new IllegalStateException("nothing can be appended after prepare() or commit()");
    }
    return !duplicate;
  }

  private StagedParts.Part part(String path) throws OnceFsException {
    try {
      return parts.part(path);
    } catch (OnceFsException failed) {
      throw abandon(failed);
    }
  }

  private void write(StagedParts.Part part, byte[] bytes, int offset, int length)
      throws OnceFsException {
    try {
      parts.write(part, bytes, offset, length);
    } catch (OnceFsException failed) {
      throw abandon(failed);
    }
  }

  private List<Long> finishParts() throws OnceFsException {
    if (lengths == null) {
      try {
        lengths = parts.finish();
      } catch (OnceFsException failed) {
        OnceFsException thrown = abandon(failed);
        if (state != State.COMMITTED) {
          throw sentSmall && state == State.OPEN ? Transactions.outcomeUnknown(id, failed) : thrown;
        }
        // The small commit took effect after all. The masters answer every later step with it.
        abandoned = false;
        return List.of();
      }
    }
    return lengths;
  }

  /** Prepares the transaction for one day. See {@link #prepare(Duration)}. */
  public long prepare() throws OnceFsException {
    return prepare(DEFAULT_PREPARED_TIMEOUT);
  }

  /**
   * Makes the bytes durable, and hands the decision to whoever has the id. The transaction then
   * outlives {@link #close}, this process and a new holder of its name. Preparing again has no
   * effect. It fails for the same changes to its files as {@link #commit}, and does not prevent
   * later ones.
   *
   * @param timeout after which it is aborted if it is still undecided; at most 7 days
   * @return the id for {@link Transactions#commit(long)} and {@link Transactions#abort}, or {@link
   *     Transactions#ALREADY_COMMITTED}
   */
  public synchronized long prepare(Duration timeout) throws OnceFsException {
    long millis = Transactions.millis(timeout);
    requireNoMismatch();
    requireNotAbandoned();
    if (state == State.OPEN) {
      List<Long> written = finishParts();
      state =
          Transactions.unlessAborted(
                  transactions.step(
                      request -> new PrepareTransaction(request, id, written, millis)))
              .status()
              .state();
      parts.close();
    }
    return state == State.COMMITTED ? Transactions.ALREADY_COMMITTED : id;
  }

  /**
   * Appends the bytes to their files. If the commit is refused, nothing is appended and the
   * transaction stays undecided. Committing again is always safe.
   *
   * @throws NotFound if a file was deleted
   * @throws FileFinished if a file was finished
   * @throws QuotaExceeded if the bytes do not fit a quota
   * @throws PreconditionFailed if a file was truncated after bytes for it were stored, or an
   *     earlier sequence of the name is still prepared
   * @throws OutcomeUnknown if it may or may not be committed; commit again to find out
   */
  public synchronized CommitResult commit() throws OnceFsException {
    requireNoMismatch();
    if (result == null) {
      CommitResult committed = decide();
      state = State.COMMITTED;
      parts.close();
      result =
          new CommitResult(
              id,
              committed.duplicate(),
              committed.parts().stream().map(this::asNamed).toList(),
              duplicate);
    }
    return result;
  }

  private CommitResult decide() throws OnceFsException {
    if (abandoned && sentSmall && !state.isDecided()) {
      // The parts are gone, so the first decision is either the earlier commit or this abort.
      MasterReply.Transaction decided = transactions.abortOrFind(id);
      state = decided.status().state();
      return Transactions.result(Transactions.unlessAborted(decided));
    }
    requireNotAbandoned();
    List<SmallPart> small = state == State.OPEN && lengths == null ? parts.small() : null;
    boolean first = small != null && !sentSmall;
    MasterReply.Transaction reply = null;
    if (small != null) {
      sentSmall = true;
      reply = transactions.commitSmall(id, small);
    }
    if (reply == null) {
      reply = transactions.commit(id, state == State.OPEN ? finishParts() : null);
    }
    // Nobody else can commit an open transaction, so a retry within this call is no duplicate.
    return Transactions.result(
        new MasterReply.Transaction(reply.status(), reply.changed() || first));
  }

  /** The caller looks a part up by the path that it used, even if the file was renamed since. */
  private TransactionPart asNamed(TransactionPart part) {
    String path = Objects.requireNonNullElse(parts.pathOf(part.fileId()), part.path());
    return new TransactionPart(path, part.fileId(), part.offset(), part.length());
  }

  /**
   * Aborts the transaction, also if it is prepared. Aborting again has no effect.
   *
   * @throws TransactionCommitted if it is committed
   */
  public synchronized void abort() throws OnceFsException {
    if (state == State.COMMITTED) {
      throw new TransactionCommitted("the transaction is committed and cannot be aborted");
    }
    transactions.abort(id);
    abandoned = true;
    state = State.ABORTED;
    parts.close();
  }

  /**
   * Aborts the transaction unless it is prepared or decided. If the masters cannot be reached, they
   * abort it at its deadline.
   */
  @Override
  public synchronized void close() {
    if (state == State.OPEN && !abandoned) {
      abandoned = true;
      parts.close();
      try {
        state = transactions.tryAbort(id).status().state();
      } catch (OnceFsException failed) {
        LOG.debug("transaction {} is left to its deadline", id, failed);
      }
    }
  }

  /** Gives up after some bytes could not be stored, and returns what to throw. */
  private OnceFsException abandon(OnceFsException thrown) {
    abandoned = true;
    parts.close();
    OnceFsException failed =
        thrown instanceof OutcomeUnknown || thrown instanceof DeadlineExceeded
            ? Transactions.nothingAppended(thrown)
            : thrown;
    try {
      MasterReply.Transaction reply = transactions.tryAbort(id);
      state = reply.status().state();
      if (!reply.changed()) {
        // An earlier abort removed the staged files, which is why the write failed.
        Transactions.unlessAborted(reply);
      }
    } catch (TransactionAborted cause) {
      return cause;
    } catch (OnceFsException unreachable) {
      failed.addSuppressed(unreachable);
    }
    return failed;
  }

  private void requireNotAbandoned() throws TransactionAborted {
    if (!abandoned) {
      return;
    }
    // A commit that timed out before close() may still have won.
    if (state == State.COMMITTED || (state == State.OPEN && lengths != null)) {
      throw new IllegalStateException("the transaction is closed");
    }
    throw new TransactionAborted(
        "transaction " + id + " was aborted",
        TransactionInfo.State.valueOf((state.isDecided() ? state : State.ABORTED).name()));
  }
}
