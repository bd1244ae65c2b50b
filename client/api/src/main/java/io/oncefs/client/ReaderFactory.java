package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.protocol.FileStatus;
import java.io.InputStream;

/** Opens files for reading. */
final class ReaderFactory {
  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final SpinWait waits;
  private final long readAhead;

  /**
   * @param readAhead bytes that a stream may have read ahead
   */
  ReaderFactory(ClusterSession session, NamespaceClient namespace, SpinWait waits, long readAhead) {
    this.session = session;
    this.namespace = namespace;
    this.waits = waits;
    this.readAhead = readAhead;
  }

  InputStream stream(String path) throws OnceFsException {
    return PathOperation.go(
        () -> namespace.file(path),
        there -> {
          FileReadSession reading = reading(there);
          return new ReadStream(reading, ExceptionMapper.await(reading.length()), readAhead);
        });
  }

  ReadChannel channel(String path) throws OnceFsException {
    return channel(namespace.file(path));
  }

  InputStream tail(String path, long from) throws OnceFsException {
    return PathOperation.go(() -> namespace.file(path), there -> channel(there).tail(from));
  }

  private ReadChannel channel(FileStatus there) throws OnceFsException {
    return new ReadChannel(reading(there), waits, readAhead);
  }

  private FileReadSession reading(FileStatus there) throws OnceFsException {
    return ExceptionMapper.await(session.reader(there.file()));
  }
}
