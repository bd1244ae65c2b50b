package io.oncefs.protocol;

import io.oncefs.common.Digest;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkRequest.AppendRecord;

/**
 * The completion record of an append, as in RIFL (SOSP'15). It is stored atomically with the bytes,
 * so that the append happens once. The same type carries the zero-byte records that change the
 * writer table.
 *
 * @param nonce identifies the opener for {@link RecordKind#OPEN_WRITER}; otherwise 0
 * @param sequence the writer's number for this append, at least 1; 0 for other kinds of record
 * @param ackedThrough the client has received every result up to this sequence
 * @param offset the file offset of the first byte; for a refused append, the file's length at that
 *     time
 * @param length the bytes of this record in the batch's payload
 * @param crc32c the checksum of those bytes; for a refused append, of the offered bytes
 */
public record IdempotencyRecord(
    RecordKind kind,
    WriterId writer,
    WriterEpoch epoch,
    long nonce,
    long sequence,
    long ackedThrough,
    long offset,
    int length,
    int crc32c) {

  /**
   * Creates the record of an append. The primary and a direct writer must both use this, so that
   * their batches agree.
   *
   * @param previous the preceding sequence
   * @param ackedThrough the client has received every result up to this sequence
   */
  public static IdempotencyRecord ofAppend(
      WriterId writer,
      WriterEpoch epoch,
      long previous,
      AppendRecord record,
      long ackedThrough,
      long offset) {
    return new IdempotencyRecord(
        RecordKind.APPEND,
        writer,
        epoch,
        0,
        record.sequence(),
        Math.min(ackedThrough, previous),
        offset,
        record.bytes().length(),
        record.crc32c());
  }

  /** Returns the record of this append with a failed precondition, which stores no bytes. */
  public IdempotencyRecord asRefused() {
    return new IdempotencyRecord(
        RecordKind.REFUSED, writer, epoch, nonce, sequence, ackedThrough, offset, 0, crc32c);
  }

  /**
   * Returns whether a mirror has stored this in place of records that its source had trimmed or cut
   * off, wholly or in part. It stands for its own sequence and all since the writer's previous
   * record. No client can confirm a record before it is stored, so no other record looks like this.
   */
  public boolean isPlaceholder() {
    return kind == RecordKind.APPEND && ackedThrough >= sequence;
  }

  /** Returns the digest with all fields of this record mixed in. */
  public Digest foldInto(Digest digest) {
    return digest
        .with(kind.code())
        .with(writer.hash64())
        .with(epoch.value())
        .with(nonce)
        .with(sequence)
        .with(ackedThrough)
        .with(offset)
        .with(((long) length << 32) | (crc32c & 0xFFFFFFFFL));
  }
}
