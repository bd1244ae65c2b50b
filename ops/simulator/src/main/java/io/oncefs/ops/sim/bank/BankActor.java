package io.oncefs.ops.sim.bank;

import io.oncefs.client.core.Failure;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionStatus;
import java.util.function.Consumer;
import java.util.function.Function;

/** An application of the bank. */
abstract class BankActor extends Actor {

  final BankWorkload bank;

  BankActor(BankWorkload bank, SimClient client) {
    super(bank, client);
    this.bank = bank;
  }

  /** Sends a step of a transaction, and continues with its status. A failure ends the action. */
  final void step(
      Function<RequestId, MasterRequest.Change> step, Consumer<TransactionStatus> onStatus) {
    long began = now();
    then(
        session().change(step, MasterReply.Transaction.class),
        reply -> {
          bank.onReported(site(), reply.status(), began);
          onStatus.accept(reply.status());
        },
        this::failed);
  }

  void failed(Failure failure) {
    next();
  }
}
