package io.oncefs.wire;

import io.grpc.netty.shaded.io.netty.channel.SelectStrategy;
import io.grpc.netty.shaded.io.netty.util.IntSupplier;
import io.oncefs.runtime.real.Polling;
import java.util.function.BooleanSupplier;

/** Keeps a network thread polling while a message is expected immediately. */
final class BusyPoll implements SelectStrategy {
  private final Polling polling;
  private final BooleanSupplier expected;
  private final BooleanSupplier hasTasks;

  /** Sockets that were ready at the last look; they are told only once. */
  private int ready;

  BusyPoll(Polling polling, BooleanSupplier expected, BooleanSupplier hasTasks) {
    this.polling = polling;
    this.expected = expected;
    this.hasTasks = hasTasks;
  }

  /** How many sockets are ready, or {@link #SELECT} to sleep until there is something to do. */
  @Override
  public int calculateStrategy(IntSupplier sockets, boolean hadTasks) throws Exception {
    if (hadTasks) {
      return sockets.get();
    }
    return expected.getAsBoolean() && polling.until(() -> hasWork(sockets)) ? ready : SELECT;
  }

  private boolean hasWork(IntSupplier sockets) throws Exception {
    ready = sockets.get();
    return ready > 0 || hasTasks.getAsBoolean();
  }
}
