package io.oncefs.client;

import io.oncefs.client.flow.ByteBudget;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.FileStatus.Access;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.DaemonPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** Opens appenders, and owns what they share: the memory budget and the callback threads. */
final class AppenderFactory implements AutoCloseable {
  /** So many appenders may have callbacks that block before those of others wait. */
  private static final int CALLBACK_THREADS_MAX = 16;

  /**
   * For what callbacks have asked for and may wait for. Enough for each of those 16 to do so four
   * deep: what hangs on such a future asks for another one and waits for that.
   */
  private static final int BESIDE_THREADS_MAX = 4 * CALLBACK_THREADS_MAX;

  /** Of each appender; more would only fill the memory of who does not hear of them. */
  private static final int UNTOLD_FUTURES_MAX = 1 << 16;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final AppenderSettings usual;
  private final FaultHandler faults;
  private final ExecutorService callbacks = DaemonPool.of("oncefs-callbacks", CALLBACK_THREADS_MAX);
  private final ExecutorService besideCallbacks =
      DaemonPool.of("oncefs-beside-callbacks", BESIDE_THREADS_MAX);

  /** Of all appenders together: in a small heap a few of them would take it all. */
  private final ByteBudget unacked = new ByteBudget(Runtime.getRuntime().maxMemory() / 4);

  /**
   * @param usual what appenders begin with
   */
  AppenderFactory(
      ClusterSession session,
      NamespaceClient namespace,
      AppenderSettings usual,
      FaultHandler faults) {
    this.session = session;
    this.namespace = namespace;
    this.usual = usual;
    this.faults = faults;
  }

  /** Looks up the file that an appender is for. */
  interface Target {
    FileStatus find(boolean create) throws OnceFsException;
  }

  AppenderBuilder at(String path) {
    return new AppenderBuilder(
        this, create -> create ? namespace.existingOrNew(path) : namespace.file(path), usual);
  }

  AppenderBuilder at(long id) {
    return new AppenderBuilder(this, create -> namespace.file(id), usual);
  }

  /**
   * Opens a file.
   *
   * @param create whether to create it and its directories if they are missing
   * @param writer null for one without a name
   */
  Appender open(Target target, boolean create, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    return PathOperation.go(() -> target.find(create), there -> open(there, writer, settings));
  }

  private Appender open(FileStatus status, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    // A finished file still answers the duplicates of a named writer.
    if (writer == null || status.access() != Access.FINISHED) {
      requireWritable(status);
    }
    return open(status.file(), status.options().chunkBytes(), writer, settings);
  }

  static void requireWritable(FileStatus status) throws OnceFsException {
    if (status.access() == Access.SNAPSHOT) {
      throw new ReadOnly(status.path() + " is in a snapshot, which is read-only");
    }
    if (status.access() == Access.FINISHED) {
      throw new FileFinished(status.path() + " is finished, so it cannot be appended to");
    }
  }

  /** Opens the staged file of a transaction. */
  Appender staged(FileId file, long chunkBytes) throws OnceFsException {
    return open(file, chunkBytes, null, usual);
  }

  private Appender open(
      FileId file, long chunkBytes, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    CompletableFuture<AppendSession> opened =
        writer == null
            ? session.appender(file, settings.terms())
            : session.appender(file, writer, settings.terms());
    return new Appender(
        session,
        file,
        chunkBytes,
        ExceptionMapper.await(opened, session::close),
        new CallbackDispatcher(callbacks, besideCallbacks, faults, UNTOLD_FUTURES_MAX),
        unacked,
        settings);
  }

  /** What hangs on futures that have an outcome by now still runs. */
  @Override
  public void close() {
    callbacks.shutdown();
    besideCallbacks.shutdown();
  }
}
