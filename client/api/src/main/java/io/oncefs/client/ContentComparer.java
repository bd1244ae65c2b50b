package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.nio.ByteBuffer;
import java.util.List;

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
    long offset = one.firstOffset();
    for (long before = -1; offset < length && offset > before; ) {
      before = offset;
      offset = endOfShared(chunks(first, offset), chunks(second, offset), offset);
    }
    return offset >= length || sameBytes(first, second, offset, length);
  }

  private List<ChunkInfo> chunks(FileId file, long offset) throws OnceFsException {
    MasterRequest list = new MasterRequest.ListChunks(file, offset, Limits.PAGE_MAX, true);
    return ExceptionMapper.await(session.ask(list, MasterReply.Chunks.class)).chunks().stream()
        .filter(each -> !each.isOpen() && each.end() > Math.max(offset, each.start()))
        .toList();
  }

  /** Returns how far from the offset on both lists have the same bytes of the same chunks. */
  private static long endOfShared(List<ChunkInfo> left, List<ChunkInfo> right, long offset) {
    long end = offset;
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      ChunkInfo one = left.get(i);
      ChunkInfo other = right.get(i);
      if (Math.max(one.start(), other.start()) > end
          || !one.description().chunk().equals(other.description().chunk())
          || one.start() - one.offsetInChunk() != other.start() - other.offsetInChunk()) {
        break;
      }
      end = Math.min(one.end(), other.end());
    }
    return end;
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
