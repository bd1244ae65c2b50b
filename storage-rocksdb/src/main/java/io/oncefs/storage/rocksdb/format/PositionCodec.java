package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.Digest;
import io.oncefs.common.Position;

/** Encodes a position as its LSN, length and digest: {@code position = number number 8octet}. */
final class PositionCodec {
  private PositionCodec() {}

  static void write(RowWriter row, Position position) {
    row.number(position.lsn()).number(position.length()).fixed64(position.digest().value());
  }

  static Position read(RowReader row) throws CorruptRow {
    long lsn = row.number();
    long length = row.number();
    RowReader.check(lsn >= 0 && length >= 0, "a negative position");
    return new Position(lsn, length, new Digest(row.fixed64()));
  }
}
