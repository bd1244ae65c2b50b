package io.oncefs.ops.cli.file.follow;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.OnceFsException;
import java.io.Closeable;

/** A named appender that is reopened for as long as the cluster is unavailable. */
final class RetryingAppender implements Closeable {
  private final Shipment shipment;
  private final String name;
  private Appender appender;

  RetryingAppender(Shipment shipment, String name) throws OnceFsException {
    this.shipment = shipment;
    this.name = name;
    this.appender = open();
  }

  private Appender open() throws OnceFsException {
    return shipment.fs().appender(shipment.path()).writer(name).open();
  }

  private void reopen() throws OnceFsException {
    try {
      appender.close();
    } catch (OnceFsException reported) {
      // It has stopped, and the record is about to be sent again.
    }
    appender = open();
  }

  /** Returns the appender of the latest attempt. */
  Appender current() {
    return appender;
  }

  AppendResult append(long sequence, byte[] bytes) throws OnceFsException, InterruptedException {
    for (boolean first = true; ; first = false) {
      try {
        if (!first) {
          reopen();
        }
        return appender.append(sequence, bytes);
      } catch (OnceFsException failed) {
        shipment.awaitRetry(failed);
      }
    }
  }

  @Override
  public void close() throws OnceFsException {
    appender.close();
  }
}
