package io.oncefs.client.session;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.master.MasterClient;
import io.oncefs.client.session.write.PartPusher;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.BeginAndCommit.Part;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange.CommitSmallTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Commits transactions whose bytes are in memory, in the tails of their files. Thread-safe. */
public final class SmallTransactions {
  /** No larger transaction can be small. */
  public static final int BYTES_MAX = Limits.PUSHED_BYTES_MAX + Limits.SMALL_TRANSACTION_BYTES_MAX;

  /**
   * After these refusals of {@link #commit}, the parts are staged. If staging meets the same
   * refusal, it finds out whether an earlier attempt has committed.
   */
  public static final Set<Failure.Kind> MUST_STAGE =
      Set.of(
          Failure.Kind.PRECONDITION_FAILED, Failure.Kind.PERMISSION_DENIED, Failure.Kind.NOT_FOUND);

  private final ClusterSession session;
  private final MasterClient masters;
  private final PartPusher pusher;

  /** The cluster that the masters last named. A failover can change it. */
  private final AtomicReference<@Nullable ClusterId> cluster = new AtomicReference<>();

  SmallTransactions(ClusterSession session, MasterClient masters, PartPusher pusher) {
    this.session = session;
    this.masters = masters;
    this.pusher = pusher;
  }

  /**
   * Begins a transaction, and commits it too if one request can do that; see {@link
   * BeginAndCommit}. Unless the answer {@linkplain BeginAndCommit#hasCommitted says so}, it is that
   * of the begin alone. After {@code OUTCOME_UNKNOWN} or {@code CLOSED} the parts may be appended,
   * and after any other failure they are not.
   */
  public CompletableFuture<MasterReply.Transaction> beginAndCommit(
      Function<RequestId, MasterRequest.Change> begin,
      BeginAndCommit.@Nullable Follows follows,
      List<Part> parts) {
    return new OneRequestCommit(
            session, pusher, cluster, begin.apply(masters.nextRequest()), follows)
        .run(parts);
  }

  /**
   * Commits an open transaction. It fails with {@code PRECONDITION_FAILED} if the parts must be
   * staged.
   */
  public CompletableFuture<MasterReply.Transaction> commit(
      long transaction, List<SmallPart> parts) {
    return pusher
        .push(
            parts.stream()
                .map(each -> new Part("", each.target(), each.bytes(), each.crc32c(), null))
                .toList())
        .thenCompose(pushed ->
            pushed.isPresent()
                ? send(transaction, pushed.get())
                : OperationFailed.future(
                    Failure.of(
                        Failure.Kind.PRECONDITION_FAILED,
                        "the parts of this transaction must be staged")));
  }

  private CompletableFuture<MasterReply.Transaction> send(long transaction, List<Part> parts) {
    List<SmallPart> sent =
        parts.stream().map(each -> each.to(Objects.requireNonNull(each.file()))).toList();
    return session
        .change(
            id -> new CommitSmallTransaction(id, transaction, sent), MasterReply.Transaction.class)
        .whenComplete((answer, thrown) -> pusher.onAnswered(parts, answer));
  }
}
