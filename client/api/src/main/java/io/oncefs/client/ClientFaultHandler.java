package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.runtime.FaultHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a defect in the client by closing the client, not the application's process. */
final class ClientFaultHandler implements FaultHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ClientFaultHandler.class);

  private volatile @Nullable ClusterSession session;

  /** Sets the session to close after an internal error. */
  void attach(ClusterSession opened) {
    this.session = opened;
  }

  @Override
  public void fatal(String what, Throwable cause) {
    LOG.error("closing the client after an internal error: {}", what, cause);
    ClusterSession open = session;
    if (open != null) {
      open.close();
    }
  }
}
