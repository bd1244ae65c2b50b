package io.oncefs.client;

import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.runtime.Host;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running mirror, which {@link OnceFs#mirrorFrom} returns. It retries failures that may pass, and
 * logs them. Thread-safe.
 */
public final class Mirror implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

  private final MirrorProcess process;
  private final CompletableFuture<Void> ended;

  Mirror(MirrorSettings settings, Host host, ClusterSession source, ClusterSession target) {
    this.process =
        new MirrorProcess(
            settings,
            host,
            source,
            target,
            message -> LOG.info("{}", message),
            message -> LOG.warn("{}", message));
    this.ended = process.start();
    source.failAtEnd(ended);
    target.failAtEnd(ended);
    var unused = ended.whenComplete((done, failed) -> process.close());
  }

  /**
   * Waits until the target is promoted.
   *
   * @throws DirectoryNotEmpty if the target is no mirror and has content
   * @throws InvalidArgument if the target is a mirror of another directory
   * @throws NotFound if the source directory does not exist
   * @throws CursorExpired if the source's feed no longer has the events that the mirror needs
   * @throws PermissionDenied if either client is not an administrator
   * @throws ClientClosed if the mirror or either client was closed
   */
  public void awaitPromotion() throws OnceFsException {
    ExceptionMapper.await(ended.thenApply(promoted -> true));
  }

  /** Returns how many bytes of file content this process has read from the source. */
  public long copiedBytes() {
    return process.copiedBytes();
  }

  /** Returns whether it has ended, so that {@link #awaitPromotion} does not wait. */
  boolean hasEnded() {
    return ended.isDone();
  }

  /**
   * Stops this process. The target stays a read-only mirror, and another process can continue it.
   */
  @Override
  public void close() {
    process.close();
  }
}
