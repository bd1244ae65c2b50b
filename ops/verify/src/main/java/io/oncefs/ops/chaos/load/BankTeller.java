package io.oncefs.ops.chaos.load;

import io.oncefs.client.DeadlineExceeded;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.Transaction;
import io.oncefs.client.TransactionAborted;
import io.oncefs.client.Unavailable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes numbered transfers, each a transaction with a debit in one file and a credit in another.
 * Now and then it dies between two steps, and its next life runs the same sequence again. {@link
 * BankAuditor} checks the files.
 */
final class BankTeller implements Client {

  static final List<String> FILES = List.of("/chaos/bank/debits", "/chaos/bank/credits");

  /** A record is the number of the teller and the sequence of the transfer. */
  static final int RECORD_BYTES = 2 * Long.BYTES;

  private static final Duration INTERVAL = Duration.ofMillis(300);

  private final LoadContext context;
  private final int number;
  private final SplittableRandom random;
  private volatile long acknowledged;
  private volatile long progressNanos;

  BankTeller(LoadContext context, int number) {
    this.context = context;
    this.number = number;
    this.random = new SplittableRandom(number);
    this.progressNanos = context.now();
  }

  @Override
  public String name() {
    return "teller-" + number;
  }

  /** Returns the last sequence that it knows to be committed. */
  long acknowledged() {
    return acknowledged;
  }

  @Override
  public void runSession() throws IOException {
    try (OnceFs fs = context.connect()) {
      boolean alive = true;
      while (alive && !context.isStopping()) {
        long invoked = context.now();
        long sequence = acknowledged + 1;
        alive = transfer(fs, sequence);
        if (alive) {
          acknowledged = sequence;
          progressNanos = invoked;
        }
        context.pause(INTERVAL);
      }
    } catch (DeadlineExceeded | OutcomeUnknown | Unavailable | TransactionAborted interrupted) {
      // A delayed begin of an earlier life can fence this one. The run still fails if the teller
      // makes no progress after the fault has ended.
      context.pause(INTERVAL);
    }
  }

  /** Returns false if the teller died, in which case the transaction is not even closed. */
  private boolean transfer(OnceFs fs, long sequence) throws IOException {
    byte[] record = ByteBuffer.allocate(RECORD_BYTES).putLong(number).putLong(sequence).array();
    Transaction txn = fs.transaction(name(), sequence);
    for (String each : FILES) {
      if (dies()) {
        return false;
      }
      txn.append(each, record);
    }
    if (dies()) {
      return false;
    }
    if (random.nextBoolean()) {
      txn.prepare();
      if (dies()) {
        return false;
      }
    }
    txn.commit();
    return !dies();
  }

  private boolean dies() {
    return random.nextInt(25) == 0;
  }

  @Override
  public long progressNanos() {
    return progressNanos;
  }
}
