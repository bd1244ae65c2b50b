package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.cluster.Await.TookTooLong;
import java.io.IOException;

/** Whom a fault hits: who that is shows when it strikes. */
interface Victim<T> {
  T of(FaultContext stage) throws IOException, InterruptedException, TookTooLong;
}
