package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.CLIENT;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A step of a transaction. Each is answered with {@link MasterReply.Transaction}, also if the
 * transaction was decided before. See ops/docs/reference/protocol.md.
 */
public sealed interface TransactionChange extends MasterRequest.Change {

  /**
   * Opens a transaction, and aborts an open one with the same name. If the sequence was prepared or
   * committed before, the answer is that transaction, with {@linkplain
   * TransactionStatus.Part#outline outlines} of its parts if no more is kept. Any other sequence up
   * to the name's last committed one is refused with {@code PRECONDITION_FAILED}.
   *
   * @param name empty for a transaction without a name, whose sequence is 0
   */
  @SentBy(CLIENT)
  record BeginTransaction(RequestId request, String name, long sequence, long timeoutMillis)
      implements TransactionChange {}

  /** Creates a staged file for each new part. The client then appends the part's bytes to it. */
  @SentBy(CLIENT)
  record AddTransactionParts(RequestId request, long transaction, List<NewPart> parts)
      implements TransactionChange {

    public AddTransactionParts {
      parts = List.copyOf(parts);
    }
  }

  /**
   * A file that a transaction will append to.
   *
   * @param chunkBytes the chunk size of its staged file
   */
  record NewPart(FileId target, long chunkBytes) {}

  /**
   * Seals the staged files, and keeps the transaction until a client decides it or the new timeout
   * ends.
   *
   * @param lengths the length of each part, in the order in which the parts were added
   */
  @SentBy(CLIENT)
  record PrepareTransaction(
      RequestId request, long transaction, List<Long> lengths, long timeoutMillis)
      implements TransactionChange {

    public PrepareTransaction {
      lengths = List.copyOf(lengths);
    }
  }

  /**
   * Appends every part to its target.
   *
   * @param lengths as for {@link PrepareTransaction}; null if the transaction must be prepared
   *     already
   */
  @SentBy(CLIENT)
  record CommitTransaction(RequestId request, long transaction, @Nullable List<Long> lengths)
      implements TransactionChange {

    public CommitTransaction {
      lengths = lengths == null ? null : List.copyOf(lengths);
    }
  }

  /**
   * Commits an open transaction that has staged nothing, by appending these parts in the tails of
   * their targets. The request itself is never logged. If the masters cannot commit it in this way,
   * they answer {@code PRECONDITION_FAILED}, and the client stages the parts instead.
   */
  @SentBy(CLIENT)
  record CommitSmallTransaction(RequestId request, long transaction, List<SmallPart> parts)
      implements TransactionChange {
    public CommitSmallTransaction {
      parts = List.copyOf(parts);
    }
  }

  /**
   * All bytes that a small transaction appends to one file.
   *
   * @param pushed where the bytes are instead, if they are not sent with the request
   */
  record SmallPart(FileId target, Slice bytes, int crc32c, @Nullable PushedPart pushed) {

    public int length() {
      return pushed == null ? bytes.length() : pushed.length();
    }
  }

  /** Discards the staged files. */
  @SentBy(CLIENT)
  record AbortTransaction(RequestId request, long transaction) implements TransactionChange {}
}
