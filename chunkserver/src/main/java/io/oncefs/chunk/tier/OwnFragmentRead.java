package io.oncefs.chunk.tier;

import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileRun;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.rpc.ReadAnswer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a read of an erasure-coded chunk into a read of a data fragment on this server. A plain
 * image begins with the chunk's bytes, and its data fragments are consecutive parts of it. The
 * fragment's own checksums protect the bytes, as a replica's do.
 *
 * @param request the read of the fragment
 * @param chunkLength the length of the coded chunk
 */
record OwnFragmentRead(Read request, long chunkLength) {
  /** Returns null unless this store holds a valid fragment with the first requested byte. */
  static @Nullable OwnFragmentRead of(ImageLocation image, StoreId store, Read read) {
    long chunkLength = image.sealedAt().length();
    if (!image.encoding().isPlain()) {
      return null;
    }
    if (image.fragments().isEmpty() || read.offset() >= chunkLength || read.max() < 1) {
      return null;
    }
    long fragmentBytes = image.fragment(0).length();
    int index = (int) (read.offset() / fragmentBytes);
    if (index >= image.code().data()
        || image.fragments().get(index).replicas().stream()
            .noneMatch(each -> each.store().equals(store))) {
      return null;
    }
    Fragment fragment = image.fragment(index);
    int max = (int) Math.min(read.max(), chunkLength - read.offset());
    return new OwnFragmentRead(
        new Read(fragment.id(), read.offset() % fragmentBytes, max, 0, 0), chunkLength);
  }

  /**
   * Returns a receiver that passes the fragment's bytes on as the chunk's.
   *
   * @param otherwise runs instead if the fragment cannot be read
   */
  Consumer<ChunkReply> inMemory(Consumer<ChunkReply> answer, Runnable otherwise) {
    return reply -> {
      if (reply instanceof ReadBytes read && read.sealed() && read.bytes().length() > 0) {
        answer.accept(ofChunk(read));
      } else {
        otherwise.run();
      }
    };
  }

  /** Like {@link #inMemory}, for a read whose bytes may come from a file. */
  ReadAnswer fromFile(ReadAnswer answer, Runnable otherwise) {
    return ReadAnswer.of(
        inMemory(answer, otherwise),
        (ReadBytes read, FileRun bytes) -> answer.accept(ofChunk(read), bytes));
  }

  private ReadBytes ofChunk(ReadBytes read) {
    return new ReadBytes(read.bytes(), read.crc32c(), chunkLength, true);
  }
}
