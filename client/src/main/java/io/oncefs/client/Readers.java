package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.FileReading;
import io.oncefs.protocol.FileStatus;
import java.io.InputStream;

/** Opens files for reading. */
final class Readers {
  private final ClusterSession session;
  private final Namespace namespace;
  private final ShortWaits waits;
  private final long readAhead;

  /**
   * @param readAhead bytes that a stream may have read ahead
   */
  Readers(ClusterSession session, Namespace namespace, ShortWaits waits, long readAhead) {
    this.session = session;
    this.namespace = namespace;
    this.waits = waits;
    this.readAhead = readAhead;
  }

  InputStream stream(String path) throws OnceFsException {
    return AtPath.go(
        () -> namespace.file(path),
        there -> {
          FileReading reading = reading(there);
          return new ReadStream(reading, Exceptions.await(reading.length()), readAhead);
        });
  }

  ReadChannel channel(String path) throws OnceFsException {
    return channel(namespace.file(path));
  }

  InputStream tail(String path, long from) throws OnceFsException {
    return AtPath.go(() -> namespace.file(path), there -> channel(there).tail(from));
  }

  private ReadChannel channel(FileStatus there) throws OnceFsException {
    return new ReadChannel(session, reading(there), waits, readAhead);
  }

  private FileReading reading(FileStatus there) throws OnceFsException {
    return Exceptions.await(session.reader(there.file()));
  }
}
