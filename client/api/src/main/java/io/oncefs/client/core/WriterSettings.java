package io.oncefs.client.core;

import io.oncefs.common.Checks;

/**
 * The timeouts and limits of a writer session.
 *
 * @param deliveryNanos how long after it was offered a record may still be sent
 * @param silenceNanos how long a primary may be silent before the client asks for a seal
 * @param requestsInFlight how many small requests may be in flight. Further records wait, and form
 *     a larger request.
 */
public record WriterSettings(long deliveryNanos, long silenceNanos, int requestsInFlight) {
  /** The longest delivery timeout. Servers rely on it when they forget anonymous writers. */
  public static final long DELIVERY_NANOS_MAX = 30L * 60 * 1_000_000_000;

  /** A delivery timeout of two minutes, a silence timeout of two seconds, and three requests. */
  public static final WriterSettings DEFAULT =
      new WriterSettings(120L * 1_000_000_000, 2L * 1_000_000_000, 3);

  public WriterSettings {
    Checks.argument(
        deliveryNanos >= 1 && deliveryNanos <= DELIVERY_NANOS_MAX,
        "the delivery timeout must be positive and at most 30 minutes, got %s ns",
        deliveryNanos);
    Checks.argument(
        silenceNanos >= 1, "the silence timeout must be positive, got %s ns", silenceNanos);
    Checks.argument(
        requestsInFlight >= 1, "requests in flight must be at least 1, got %s", requestsInFlight);
  }

  public WriterSettings withDelivery(long nanos) {
    return new WriterSettings(nanos, silenceNanos, requestsInFlight);
  }
}
