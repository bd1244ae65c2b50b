package io.oncefs.master.ratis.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a partly written entry from the end of the log. Ratis fills a file with zeros before it
 * writes entries over them; when power fails during the sync of one, some of its sectors may hold
 * it and others still zeros. Ratis ignores an entry that is cut off by the end of the file, but
 * treats this one as corruption.
 *
 * <p>An entry is acknowledged only after its sync, so such an entry is removed, provided that no
 * whole entry follows it. A follower syncs several entries at once, so a power cut can also leave a
 * hole before a whole entry. The log does not record where a sync ended, and that case looks the
 * same as damage to an acknowledged entry. Nothing is removed then, and the master refuses to
 * start.
 *
 * <pre>
 * file  = header *entry *%x00
 * entry = length octets checksum     length: varint; checksum: CRC32C of both, big-endian
 * </pre>
 */
final class TornEntry {
  private static final Logger LOG = LoggerFactory.getLogger(TornEntry.class);

  /** The smallest unit that a disk writes atomically. */
  private static final int SECTOR_BYTES = 512;

  /**
   * The most zeros that a torn entry may have just before its missing sector. With more, the entry
   * is taken to be complete, with a corrupt length field.
   */
  private static final int OWN_ZEROS_MAX = 32;

  /** The first byte of every entry, which is the Protobuf tag of its term. */
  private static final byte TERM_TAG = 1 << 3;

  private static final int VARINT_BITS = 7;

  private final byte[] file;

  /** The offset after the last non-zero byte. */
  private final int written;

  private TornEntry(byte[] file) {
    this.file = file;
    int end = file.length;
    while (end > 0 && file[end - 1] == 0) {
      end--;
    }
    this.written = end;
  }

  /** Truncates the last log segment before its torn entry, if it has one. */
  static void truncate(Path file) throws IOException {
    OptionalInt begin = find(Files.readAllBytes(file));
    if (begin.isPresent()) {
      LOG.warn(
          "{} ends with a partly written entry, as after a power failure: removing the entry",
          file);
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(begin.getAsInt());
        channel.force(true);
      }
    }
  }

  /**
   * Returns the offset of the torn entry; empty if there is none, even if the file has other
   * damage.
   */
  static OptionalInt find(byte[] file) {
    return new TornEntry(file).begin();
  }

  private OptionalInt begin() {
    Frame next = frameAt(SegmentedRaftLogFormat.getHeaderLength());
    while (isIntact(next)) {
      next = frameAt((int) next.end);
    }
    return next.begin < written && isTorn(next) ? OptionalInt.of(next.begin) : OptionalInt.empty();
  }

  /**
   * Delimits an entry according to its length field, which may be wrong.
   *
   * @param body the offset after the length field
   * @param end the offset after the checksum
   */
  private record Frame(int begin, int body, long end) {}

  private Frame frameAt(int begin) {
    long length = 0;
    int body = begin;
    for (int bits = 0; bits < Integer.SIZE && body < file.length; bits += VARINT_BITS) {
      byte next = file[body];
      body++;
      length |= (long) (next & Byte.MAX_VALUE) << bits;
      if (next >= 0) {
        return new Frame(begin, body, body + length + Integer.BYTES);
      }
    }
    return new Frame(begin, body, Long.MAX_VALUE);
  }

  private boolean isIntact(Frame frame) {
    if (frame.end > file.length || file[frame.body] != TERM_TAG) {
      return false;
    }
    int checksumAt = (int) frame.end - Integer.BYTES;
    CRC32C checksum = new CRC32C();
    checksum.update(file, frame.begin, checksumAt - frame.begin);
    return (int) checksum.getValue() == ByteBuffer.wrap(file).getInt(checksumAt);
  }

  /** Whether a sector of the entry is missing, and no intact entry follows that sector. */
  private boolean isTorn(Frame entry) {
    for (int from = entry.begin; from < Math.min(entry.end, file.length); from = nextSector(from)) {
      if (isMissing(from, entry.begin)) {
        return !hasIntactEntryFrom(nextSector(from));
      }
    }
    return false;
  }

  private static int nextSector(int at) {
    return (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
  }

  private boolean isMissing(int from, int begin) {
    return areZeros(from, nextSector(from))
        && (from == begin || !areZeros(Math.max(begin, from - OWN_ZEROS_MAX), from));
  }

  private boolean areZeros(int from, int to) {
    for (int i = from; i < Math.min(to, file.length); i++) {
      if (file[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean hasIntactEntryFrom(int from) {
    for (int i = from; i < written; i++) {
      if (isIntact(frameAt(i))) {
        return true;
      }
    }
    return false;
  }
}
