package io.oncefs.flink.source;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A record of a file. Its fields are public so that Flink serializes it as a POJO. */
public final class FileRecord {
  /** The path of the file. */
  public String path;

  /** The offset of the record's first byte in the file. */
  public long offset;

  /** The bytes without the line ending or length prefix. */
  public byte[] value;

  /** Creates an empty record, for Flink's serializer. */
  public FileRecord() {
    this("", 0, new byte[0]);
  }

  /** Creates a record that owns the array. */
  public FileRecord(String path, long offset, byte[] value) {
    this.path = path;
    this.offset = offset;
    this.value = value;
  }

  /** Decodes the value as UTF-8. */
  public String text() {
    return new String(value, UTF_8);
  }

  @Override
  public String toString() {
    return value.length + " bytes at offset " + offset + " of " + path;
  }
}
