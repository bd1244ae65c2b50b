package io.oncefs.protocol;

import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import java.util.List;

/**
 * Marks the batch in which a chunk stores its parts of one round of small transactions. Such a
 * batch has a single record, under a reserved writer id that never gets a row in the writer table.
 * The masters' log decides whether it commits. The content of a small file is stored in the same
 * form.
 */
public final class TransactionBatch {
  /** The reserved writer id. Its sequence numbers are the LSNs of its batches. */
  public static final WriterId WRITER = WriterId.random(new Id128(0x7478_6e00_0000_0000L, 0));

  private TransactionBatch() {}

  /** Returns the record of the batch at this LSN, whose bytes start at this file offset. */
  public static IdempotencyRecord record(long lsn, long offset, int length, int crc32c) {
    return new IdempotencyRecord(
        RecordKind.APPEND, WRITER, new WriterEpoch(0), 0, lsn, 0, offset, length, crc32c);
  }

  /** Whether these are the records of such a batch. */
  public static boolean matches(List<IdempotencyRecord> records) {
    return records.size() == 1 && records.get(0).writer().equals(WRITER);
  }

  /** Returns the size of the largest such batch in a file with this chunk size. */
  public static int bytesMax(long chunkBytes) {
    return (int)
        Math.min(Limits.RECORD_BYTES_MAX, Math.max(Limits.ROUND_BYTES_PER_FILE_MAX, chunkBytes));
  }
}
