package io.oncefs.master.model;

import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.TransactionStatus;
import java.util.Objects;

/**
 * A seal or the decision of a transaction, as operators see it.
 *
 * @param millis the wall-clock time of its log entry
 * @param kind {@code SEAL} or {@code TRANSACTION}
 * @param id the id of the chunk or the transaction
 * @param outcome {@code SEALED}, or the state of the transaction
 * @param bytes the length of the chunk, or what the transaction appended
 */
public record LoggedDecision(long millis, String kind, long id, String outcome, long bytes) {

  public static LoggedDecision of(ChunkInfo sealed, long millis) {
    long length = Objects.requireNonNull(sealed.sealedAt()).length();
    return new LoggedDecision(
        millis, "SEAL", sealed.description().chunk().value(), "SEALED", length);
  }

  public static LoggedDecision of(TransactionStatus decided, long millis) {
    long bytes =
        decided.state() == TransactionStatus.State.COMMITTED
            ? decided.parts().stream().mapToLong(TransactionStatus.Part::length).sum()
            : 0;
    return new LoggedDecision(millis, "TRANSACTION", decided.id(), decided.state().name(), bytes);
  }
}
