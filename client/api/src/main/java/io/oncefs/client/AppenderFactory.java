package io.oncefs.client;

import io.oncefs.client.flow.ByteBudget;
import io.oncefs.client.flow.CallbackThreads;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.DaemonPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** Opens appenders, and owns what they share: the memory budget and the callback threads. */
final class AppenderFactory implements AutoCloseable {
  /** If this many appenders have blocked callbacks, the callbacks of the others wait. */
  private static final int CALLBACK_THREADS_MAX = 16;

  /**
   * The threads that complete futures which a callback created and may wait for. Each of the 16
   * callbacks can nest such waits four deep.
   */
  private static final int NESTED_THREADS_MAX = 4 * CALLBACK_THREADS_MAX;

  /**
   * Limits each appender's undelivered futures, so that a blocked callback cannot exhaust memory.
   */
  private static final int PENDING_FUTURES_MAX = 1 << 16;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final AppenderSettings defaults;
  private final FaultHandler faults;
  private final CallbackThreads callbacks;
  private final InUseMarks inUse;
  private final ExecutorService nestedCallbacks =
      DaemonPool.of("oncefs-beside-callbacks", NESTED_THREADS_MAX);

  /** The budget of all appenders together. A few of them could otherwise fill a small heap. */
  private final ByteBudget unacked = new ByteBudget(Runtime.getRuntime().maxMemory() / 4);

  /**
   * @param defaults the initial settings of each builder
   */
  AppenderFactory(
      ClusterSession session,
      NamespaceClient namespace,
      AppenderSettings defaults,
      FaultHandler faults,
      Clock clock) {
    this.inUse = new InUseMarks(session, namespace, clock);
    this.session = session;
    this.namespace = namespace;
    this.defaults = defaults;
    this.faults = faults;
    this.callbacks =
        new CallbackThreads(
            DaemonPool.of("oncefs-callbacks", CALLBACK_THREADS_MAX),
            session::afterReading,
            session.loop(),
            faults);
  }

  /** Looks up the file that an appender is for. */
  interface Target {
    FileStatus find(boolean create) throws OnceFsException;
  }

  AppenderBuilder at(String path) {
    return new AppenderBuilder(
        this, create -> create ? namespace.getOrCreate(path) : namespace.file(path), defaults);
  }

  AppenderBuilder at(long id) {
    return new AppenderBuilder(this, create -> namespace.file(id), defaults);
  }

  /**
   * Opens an appender.
   *
   * @param create whether to create the file and its directories if they are missing
   * @param writer the writer's name, or null for an anonymous writer
   */
  Appender open(Target target, boolean create, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    return PathOperation.run(() -> target.find(create), status -> open(status, writer, settings));
  }

  private Appender open(FileStatus status, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    // A finished file still answers the duplicates of a named writer.
    if (writer == null || status.access() != Access.FINISHED) {
      requireWritable(status);
    }
    return open(status.file(), status.path(), status.options().chunkBytes(), writer, settings);
  }

  /** Opens an appender for an anonymous writer that earlier ones may have used. */
  Appender reopen(Target target, boolean create, ReusableWriter writer, AppenderSettings settings)
      throws OnceFsException {
    return PathOperation.run(
        () -> target.find(create),
        status -> {
          requireWritable(status);
          return await(
              session.appender(status.file(), writer.identity(), settings.writerSettings()),
              status.file(),
              status.path(),
              status.options().chunkBytes(),
              settings,
              /* reused= */ true);
        });
  }

  /** Marks an appender's file as in use until the appender is closed. */
  Appender markInUse(Appender appender) {
    FileId file = appender.file();
    appender.keepInUse(inUse.add(file), () -> inUse.remove(file));
    return appender;
  }

  static void requireWritable(FileStatus status) throws OnceFsException {
    if (status.access() == Access.SNAPSHOT) {
      throw new ReadOnly(status.path() + " is in a snapshot, which is read-only");
    }
    if (status.access() == Access.FINISHED) {
      throw new FileFinished(status.path() + " is finished, so it cannot be appended to");
    }
  }

  /** Opens the temporary file of an upload. */
  Appender upload(String path, @Nullable Long maxUnacked) throws OnceFsException {
    AppenderSettings settings = maxUnacked == null ? defaults : defaults.withMaxUnacked(maxUnacked);
    FileStatus status = namespace.file(path);
    requireWritable(status);
    return markInUse(
        await(
            session.uploader(status.file(), settings.writerSettings()),
            status.file(),
            status.path(),
            status.options().chunkBytes(),
            settings,
            /* reused= */ false));
  }

  /** Opens the staged file of a transaction. */
  Appender staged(FileId file, long chunkBytes) throws OnceFsException {
    return open(file, "", chunkBytes, null, defaults);
  }

  private Appender open(
      FileId file, String path, long chunkBytes, @Nullable String writer, AppenderSettings settings)
      throws OnceFsException {
    CompletableFuture<AppendSession> opened =
        writer == null
            ? session.appender(file, settings.writerSettings())
            : session.appender(file, writer, settings.writerSettings());
    return await(opened, file, path, chunkBytes, settings, /* reused= */ false);
  }

  private Appender await(
      CompletableFuture<AppendSession> opened,
      FileId file,
      String path,
      long chunkBytes,
      AppenderSettings settings,
      boolean reused)
      throws OnceFsException {
    return new Appender(
        session,
        file,
        path,
        chunkBytes,
        ExceptionMapper.await(opened, path, session::close),
        new CallbackDispatcher(callbacks, nestedCallbacks, faults, PENDING_FUTURES_MAX, path),
        unacked,
        settings,
        reused);
  }

  /**
   * Stops the callback threads. The callbacks of futures that already have an outcome still run.
   */
  @Override
  public void close() {
    inUse.close();
    callbacks.shutdown();
    nestedCallbacks.shutdown();
  }
}
