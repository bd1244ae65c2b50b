package io.oncefs.chunk.tier;

import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.Tier;
import java.io.IOException;
import java.util.List;

/**
 * Reaches the buckets of tiers. Keys are relative to a tier's prefix.
 *
 * <p>Every call blocks, ends within a bounded time, and may be made on any thread. A put or a
 * delete that throws may still take effect, even much later. The messages of exceptions are shown
 * to users, and must contain no secret.
 */
public interface BucketClient {
  /**
   * Stores an object completely or not at all. It uses the bandwidth that {@link #throttle} limits.
   */
  void put(Tier tier, String key, Content content) throws IOException;

  /**
   * Like {@link #put}, but leaves an existing object as it is. That object may have been verified,
   * and may be the only copy of a chunk.
   */
  void putIfAbsent(Tier tier, String key, Content content) throws IOException;

  /**
   * Reads a range of at least one byte.
   *
   * @return fewer bytes if the object ends earlier, and none if it does not exist
   */
  Slice get(Tier tier, String key, long offset, int length) throws IOException;

  /**
   * Like {@link #get}, but passes the range on in blocks as they arrive. The last block may be
   * shorter. A retry may pass a block again.
   */
  default void getBlocks(
      Tier tier, String key, long offset, int length, int blockBytes, BlockReceiver receiver)
      throws IOException {
    Slice all = get(tier, key, offset, length);
    for (int done = 0; done < all.length(); done += blockBytes) {
      receiver.accept(offset + done, all.slice(done, Math.min(blockBytes, all.length() - done)));
    }
  }

  /** Receives a block of an object, with its offset in the object. */
  interface BlockReceiver {
    void accept(long offset, Slice block);
  }

  /**
   * Lists the objects whose keys start with a prefix, by ascending key. An empty page is the last
   * one.
   *
   * @param startAfter the last key of the previous page; empty for the first page
   */
  List<Entry> list(Tier tier, String prefix, String startAfter, int max) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(Tier tier, String key) throws IOException;

  /**
   * Returns a warning for each setting of the bucket that may harm a tier.
   *
   * @throws Expiring if a lifecycle rule deletes or archives the tier's objects
   */
  List<String> inspect(Tier tier) throws IOException;

  /** Returns the names of the tiers for which there are credentials. It contacts no bucket. */
  List<String> tiersWithCredentials() throws IOException;

  /** Waits until background work may transfer this many bytes. */
  void throttle(int bytes);

  /**
   * Thrown by a get or a delete if the store works, but refuses the call for this object. The
   * object may be archived or locked.
   */
  final class ObjectRefused extends IOException {
    private static final long serialVersionUID = 1L;

    public ObjectRefused(String message) {
      super(message);
    }
  }

  /** Thrown by an inspection if the bucket will take the tier's objects away. */
  final class Expiring extends IOException {
    private static final long serialVersionUID = 1L;

    public Expiring(String message) {
      super(message);
    }
  }

  /** An object in a listing. */
  record Entry(String key, long bytes) {}

  /** The bytes of an object, which can be read repeatedly. */
  interface Content {
    long length();

    /** Returns some bytes, at least one, from an offset below the length. */
    Slice read(long offset) throws IOException;

    /**
     * Like {@link #read(long)}, for a caller that needs only this many bytes. It may return more.
     */
    default Slice read(long offset, int needed) throws IOException {
      return read(offset);
    }

    /** Returns exactly this range, with zeros beyond the end. */
    default Slice readPadded(long offset, int count) throws IOException {
      byte[] bytes = new byte[count];
      for (int done = 0; done < count && offset + done < length(); ) {
        Slice piece = read(offset + done, count - done);
        int used = Math.min(piece.length(), count - done);
        piece.slice(0, used).copyTo(bytes, done);
        done += used;
      }
      return Slice.of(bytes);
    }

    /** Returns content that is in memory. */
    static Content of(Slice bytes) {
      return new Content() {
        @Override
        public long length() {
          return bytes.length();
        }

        @Override
        public Slice read(long offset) {
          return bytes.slice((int) offset, bytes.length() - (int) offset);
        }
      };
    }
  }
}
