package io.oncefs.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Waits for the calls of an asynchronous object that runs one call at a time. An interrupted call
 * goes on in the background and its result is lost, so no further call is allowed after it.
 */
final class SerialCalls {
  private boolean interrupted;

  <T> T await(Supplier<CompletableFuture<T>> call) throws OnceFsException {
    requireUsable();
    try {
      return ExceptionMapper.await(call.get());
    } catch (Interrupted thrown) {
      interrupted = true;
      throw thrown;
    }
  }

  void requireUsable() throws ClientClosed {
    if (interrupted) {
      throw new ClientClosed("an earlier call was interrupted; open the consumer or reader again");
    }
  }

  static long nanos(Duration timeout) throws InvalidArgument {
    if (timeout.isNegative()) {
      throw new InvalidArgument("a timeout must not be negative; got " + timeout);
    }
    return TimeUnit.NANOSECONDS.convert(timeout);
  }
}
