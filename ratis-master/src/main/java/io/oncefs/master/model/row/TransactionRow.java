package io.oncefs.master.model.row;

import io.oncefs.protocol.TransactionStatus;

/**
 * A transaction as it is stored. Its parts have no paths. Times are {@linkplain
 * io.oncefs.master.model.Stamp#clusterTimeMillis cluster time}.
 *
 * @param dueClusterTimeMillis its deadline while it is undecided; afterwards, when it is forgotten
 * @param stuckClusterTimeMillis from when on it counts as stuck while it is prepared; 0 if it was
 *     never prepared
 */
public record TransactionRow(
    TransactionStatus status, long dueClusterTimeMillis, long stuckClusterTimeMillis) {

  public long id() {
    return status.id();
  }

  public TransactionStatus.State state() {
    return status.state();
  }
}
