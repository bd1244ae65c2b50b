package io.oncefs.storage.rocksdb.extent;

import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.format.PayloadPart;
import io.oncefs.storage.rocksdb.format.Scratch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Appends large payload to one chunk's file, either early or during its commit. An <em>early
 * write</em> stores an announced part before its commit begins. It is not synced, and no row names
 * it.
 *
 * <p>A file is cut after its last extent, so extents must be in chunk order. Therefore:
 *
 * <ul>
 *   <li>A part is written early only if the file has the chunk's bytes up to that part.
 *   <li>The early writes that no commit has taken are the last bytes of the file.
 *   <li>They are cut off before anything else is written to the file.
 * </ul>
 */
public final class ChunkFileEnd {
  private static final long NONE = -1;

  private record Written(PayloadPart part, Extent extent) {}

  /** Claims disk space for an early write. */
  public interface Space {
    boolean tryClaim(long bytes) throws IOException;
  }

  private final ChunkId chunk;
  private final ChunkFiles files;

  /** The parts that wait for an early write, in chunk order. */
  private final Queue<PayloadPart> announced = new ConcurrentLinkedQueue<>();

  /**
   * Guards the file's end and the fields below. It is fair, so a commit waits for one write at
   * most.
   */
  private final Lock lock = new ReentrantLock(true);

  /** The early writes that no commit has taken, in chunk order and without gaps. */
  private final Queue<Written> written = new ArrayDeque<>();

  /** The chunk offset at which the next early write must begin, or {@link #NONE} if none may. */
  private long nextOffset;

  /**
   * @param empty whether the chunk has no payload; otherwise early writes begin after the first
   *     {@link #write}
   */
  public ChunkFileEnd(ChunkId chunk, ChunkFiles files, boolean empty) {
    this.chunk = chunk;
    this.files = files;
    this.nextOffset = empty ? 0 : NONE;
  }

  /** Queues a part for an early write. It never blocks. */
  public void announce(PayloadPart part) {
    announced.add(part);
  }

  public boolean hasAnnounced() {
    return !announced.isEmpty();
  }

  /**
   * Writes the first announced part if it continues the file and fits, and returns whether it did.
   */
  public boolean writeEarly(Space space, Scratch scratch) throws IOException {
    lock.lock();
    try {
      PayloadPart part = announced.peek();
      if (part == null || part.offset() != nextOffset || !space.tryClaim(part.payload().length())) {
        return false;
      }
      announced.remove();
      try (ChunkFileWrites unsynced = files.begin()) {
        written.add(
            new Written(part, files.append(unsynced, chunk, List.of(part), scratch).get(0)));
      }
      nextOffset = part.end();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the payload bytes of the early writes that no commit has taken. */
  public long earlyBytes() {
    lock.lock();
    try {
      return written.stream().mapToLong(each -> each.extent().length()).sum();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes those parts of a commit that were not written early. Syncing {@code writes} then makes
   * all parts durable.
   *
   * @return the extent of each part
   */
  public List<Extent> write(List<PayloadPart> parts, ChunkFileWrites writes, Scratch scratch)
      throws IOException {
    lock.lock();
    try {
      List<Extent> extents = new ArrayList<>();
      while (extents.size() < parts.size() && isFirstWritten(parts.get(extents.size()))) {
        extents.add(written.remove().extent());
      }
      List<PayloadPart> rest = parts.subList(extents.size(), parts.size());
      if (!rest.isEmpty()) {
        cutEarlyWrites();
        nextOffset = rest.get(rest.size() - 1).end();
        announced.removeIf(each -> each.offset() < nextOffset);
      }
      // This adds the file to those that are synced, even if nothing is left to write.
      extents.addAll(files.append(writes, chunk, rest, scratch));
      if (extents.get(0).position() == 0) {
        writes.includeDirectory();
      }
      return extents;
    } finally {
      lock.unlock();
    }
  }

  /** Comparing the bytes would cost as much as their checksums. An equal copy is written again. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isFirstWritten(PayloadPart part) {
    Written first = written.peek();
    return first != null
        && first.part().offset() == part.offset()
        && first.part().payload() == part.payload();
  }

  /**
   * Waits for an early write in progress, cuts off those that no commit has taken, and allows no
   * more.
   */
  public void abandon() throws IOException {
    lock.lock();
    try {
      nextOffset = NONE;
      announced.clear();
      cutEarlyWrites();
    } finally {
      lock.unlock();
    }
  }

  private void cutEarlyWrites() throws IOException {
    Written first = written.peek();
    if (first != null) {
      written.clear();
      files.cut(chunk, first.extent().position());
    }
  }
}
