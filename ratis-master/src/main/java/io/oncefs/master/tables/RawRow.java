package io.oncefs.master.tables;

/** A row of any table as it is stored, for copying all tables. Its arrays must not be changed. */
public final class RawRow {
  private final byte[] key;
  private final byte[] value;

  public RawRow(byte[] key, byte[] value) {
    this.key = key;
    this.value = value;
  }

  public byte[] key() {
    return key;
  }

  public byte[] value() {
    return value;
  }
}
