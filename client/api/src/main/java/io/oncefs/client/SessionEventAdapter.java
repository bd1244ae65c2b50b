package io.oncefs.client;

import io.oncefs.client.session.common.SessionEvents;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards session events to the application's listener. An exception from the listener affects no
 * operation.
 */
final class SessionEventAdapter implements SessionEvents {
  private static final Logger LOG = LoggerFactory.getLogger(SessionEventAdapter.class);

  private final ClientEvents listener;
  private final AtomicBoolean loggedFailure = new AtomicBoolean();

  SessionEventAdapter(ClientEvents listener) {
    this.listener = listener;
  }

  @Override
  public void appended(long nanos, int bytes, boolean duplicate) {
    dispatch(() -> listener.appended(nanos, bytes, duplicate));
  }

  @Override
  public void appendFailed() {
    dispatch(listener::appendFailed);
  }

  @Override
  public void requestRepeated() {
    dispatch(listener::requestRepeated);
  }

  @Override
  public void tailChanged() {
    dispatch(listener::tailChanged);
  }

  @Override
  public void stalled(String problem) {
    LOG.warn("waiting for the cluster, and trying again: {}", problem);
    dispatch(() -> listener.stalled(problem));
  }

  private void dispatch(Runnable event) {
    try {
      event.run();
    } catch (RuntimeException | Error thrown) {
      if (loggedFailure.compareAndSet(false, true)) {
        LOG.warn(
            "the client's event listener threw an exception; later ones are not logged", thrown);
      }
    }
  }
}
