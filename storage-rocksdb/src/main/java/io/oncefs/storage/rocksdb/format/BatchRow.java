package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.Digest;
import io.oncefs.common.Position;
import io.oncefs.protocol.IdempotencyRecord;
import java.util.List;

/**
 * The row of one batch: its position and records, without the payload.
 *
 * <pre>
 * batch     = %x01 position length digest committed records crc
 * position  = where it begins          {@link PositionCodec}
 * length    = number                   bytes of its payload
 * digest    = 8 octets                 after it
 * committed = number                   what was known to be committed when it was stored
 * </pre>
 *
 * <p>Example: batch 2 begins at byte 5 with digest 7 and holds one append of 3 bytes at file offset
 * 1005, with crc32c 9, by the writer {@code w} of epoch 1; its seq is 4, and 2 is acknowledged.
 * After it the digest is 8; batch 0 was known to be committed.
 *
 * <pre>
 * 01                             version
 * 02 05 0000000000000007         position: LSN 2, byte 5, digest 7
 * 03 0000000000000008            3 bytes, digest 8 after them
 * 01                             committed: 1 batch
 * 01                             1 record
 * 01 00 01 01 77                 an append by name 0, which is the text "w"
 * 01 08 04                       epoch 1, seq +4, acknowledged 2 less
 * da0f 03 00000009               offset +1005, 3 bytes, their crc32c
 * XXXXXXXX                       crc32c of the key and all of the above
 * </pre>
 */
public record BatchRow(
    Position before, Position after, long committed, List<IdempotencyRecord> records) {
  private static final int VERSION = 1;

  public byte[] row(byte[] key) {
    RowWriter row = new RowWriter(VERSION);
    PositionCodec.write(row, before);
    row.number(after.length() - before.length()).fixed64(after.digest().value());
    row.number(committed);
    RecordsCodec.write(row, records);
    return row.finish(key);
  }

  public static BatchRow read(byte[] key, byte[] bytes) throws CorruptRow {
    RowReader row = new RowReader(key, bytes, VERSION);
    Head head = head(key, row);
    List<IdempotencyRecord> records = RecordsCodec.read(row);
    row.done();
    return new BatchRow(head.before, head.after, head.committed, records);
  }

  /** Reads everything but the records. */
  public static Head head(byte[] key, byte[] bytes) throws CorruptRow {
    return head(key, new RowReader(key, bytes, VERSION));
  }

  private static Head head(byte[] key, RowReader row) throws CorruptRow {
    Position before = PositionCodec.read(row);
    RowReader.check(
        before.lsn() == Keys.numberOf(key), "batch " + before.lsn() + " under another LSN");
    long length = before.length() + row.int31();
    RowReader.check(length >= before.length(), "a batch of impossible length");
    Position after = new Position(before.lsn() + 1, length, new Digest(row.fixed64()));
    return new Head(before, after, row.number());
  }

  /** The positions of a batch. */
  public record Head(Position before, Position after, long committed) {}
}
