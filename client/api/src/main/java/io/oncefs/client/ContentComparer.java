package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.SharedChunks;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import java.nio.ByteBuffer;

/** Compares the bytes of two files. It reads only from where they no longer share their chunks. */
final class ContentComparer {
  private static final int BUFFER_BYTES = 1 << 20;

  private final ClusterSession session;
  private final NamespaceClient namespace;

  ContentComparer(ClusterSession session, NamespaceClient namespace) {
    this.session = session;
    this.namespace = namespace;
  }

  boolean same(String path, String otherPath) throws OnceFsException {
    FileInfo one = namespace.info(namespace.file(path));
    FileInfo other = namespace.info(namespace.file(otherPath));
    long length = one.length();
    if (length != other.length() || one.firstOffset() != other.firstOffset()) {
      return false;
    }
    FileId first = new FileId(one.id());
    FileId second = new FileId(other.id());
    long offset =
        ExceptionMapper.await(SharedChunks.end(session, first, second, one.firstOffset()));
    return offset >= length || sameBytes(first, second, offset, length);
  }

  private boolean sameBytes(FileId one, FileId other, long from, long length)
      throws OnceFsException {
    FileReadSession left = ExceptionMapper.await(session.reader(one));
    FileReadSession right = ExceptionMapper.await(session.reader(other));
    for (long offset = from; offset < length; offset += BUFFER_BYTES) {
      int count = (int) Math.min(BUFFER_BYTES, length - offset);
      if (!read(left, offset, count, length).equals(read(right, offset, count, length))) {
        return false;
      }
    }
    return true;
  }

  private static ByteBuffer read(FileReadSession file, long offset, int count, long length)
      throws OnceFsException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    ExceptionMapper.await(file.read(offset, count, length))
        .forEach(each -> bytes.put(each.buffer()));
    return bytes.flip();
  }
}
