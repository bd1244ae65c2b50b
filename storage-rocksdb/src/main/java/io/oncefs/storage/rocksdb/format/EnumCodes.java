package io.oncefs.storage.rocksdb.format;

import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow.Life;

/** Maps the enums in stored rows to codes that never change. */
final class EnumCodes {
  private static final RecordKind[] KINDS = RecordKind.values();
  private static final Life[] LIVES = Life.values();

  private EnumCodes() {}

  static RecordKind record(int code) throws CorruptRow {
    for (RecordKind each : KINDS) {
      if (each.code() == code) {
        return each;
      }
    }
    throw new CorruptRow("record kind " + code);
  }

  static Life life(int code) throws CorruptRow {
    for (Life each : LIVES) {
      if (each.code() == code) {
        return each;
      }
    }
    throw new CorruptRow("writer life " + code);
  }
}
