package io.oncefs.master.archive;

import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.master.archive.ArchiveStore.Damaged;
import io.oncefs.master.log.AppliedEntry;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.RawRow;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Encodes the objects of an archive. Each is a gzip stream that begins with the version and the
 * object's own name.
 */
final class ArchiveFormat {
  /** The most entries in one piece. */
  static final int PIECE_ENTRIES_MAX = 10_000;

  private static final int VERSION = 1;
  private static final int BUFFER_BYTES = 64 << 10;

  private ArchiveFormat() {}

  /**
   * The content of a snapshot's own object.
   *
   * @param wallMillis when the snapshot was begun
   * @param level the feature level of its tables
   */
  record Manifest(long term, long wallMillis, int level, int parts) {}

  /**
   * @param wallMillis when all its entries had been applied
   */
  record Entries(long wallMillis, List<AppliedEntry> entries) {}

  private interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  static byte[] write(ArchiveNames.Snapshot snapshot, Manifest manifest) throws IOException {
    return write(
        snapshot.name(),
        out -> {
          out.writeLong(manifest.term());
          out.writeLong(manifest.wallMillis());
          out.writeInt(manifest.level());
          out.writeInt(manifest.parts());
        });
  }

  static Manifest read(ArchiveStore store, ArchiveNames.Snapshot snapshot) throws IOException {
    return read(
        store,
        snapshot.name(),
        in -> new Manifest(in.readLong(), in.readLong(), in.readInt(), in.readInt()));
  }

  static byte[] writePart(String name, List<RawRow> rows) throws IOException {
    return write(
        name,
        out -> {
          out.writeInt(rows.size());
          for (RawRow each : rows) {
            writeBytes(out, each.key());
            writeBytes(out, each.value());
          }
        });
  }

  static List<RawRow> readPart(ArchiveStore store, String name) throws IOException {
    return read(
        store,
        name,
        in -> {
          List<RawRow> rows = new ArrayList<>();
          for (int left = in.readInt(); left > 0; left--) {
            rows.add(new RawRow(readBytes(in), readBytes(in)));
          }
          return rows;
        });
  }

  static byte[] write(ArchiveNames.Piece piece, Entries content) throws IOException {
    return write(
        piece.name(),
        out -> {
          out.writeLong(content.wallMillis());
          for (AppliedEntry each : content.entries()) {
            out.writeLong(each.position().term());
            writeBytes(out, each.commands().toBytes());
          }
        });
  }

  static Entries read(ArchiveStore store, ArchiveNames.Piece piece) throws IOException {
    return read(
        store,
        piece.name(),
        in -> {
          long wallMillis = in.readLong();
          List<AppliedEntry> entries = new ArrayList<>();
          for (long index = piece.first(); index <= piece.last(); index++) {
            entries.add(
                new AppliedEntry(
                    new AppliedPosition(in.readLong(), index), Slice.of(readBytes(in))));
          }
          return new Entries(wallMillis, entries);
        });
  }

  private static byte[] write(String name, Writer content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FastGzip(bytes), BUFFER_BYTES))) {
      out.writeByte(VERSION);
      out.writeUTF(name);
      content.write(out);
    }
    return bytes.toByteArray();
  }

  /** The checksum is verified before anything is parsed. */
  private static <T> T read(ArchiveStore store, String name, Reader<T> content) throws IOException {
    byte[] stored = store.get(name);
    if (stored == null) {
      throw new Damaged(name + " is missing");
    }
    int version;
    try (InputStream zipped = new GZIPInputStream(new ByteArrayInputStream(stored), BUFFER_BYTES)) {
      DataInputStream in =
          new DataInputStream(
              new ByteArrayInputStream(zipped.readNBytes(ArchiveStore.OBJECT_BYTES_MAX)));
      version = in.readUnsignedByte();
      if (version == VERSION) {
        Checks.argument(in.readUTF().equals(name), "it is a copy of another object");
        T read = content.read(in);
        Checks.argument(in.available() == 0, "it is too long");
        return read;
      }
    } catch (IOException | IllegalArgumentException malformed) {
      throw new Damaged(
          name
              + " is damaged: "
              + Objects.requireNonNullElse(malformed.getMessage(), "it ends early"));
    }
    throw new IOException(
        name + " has format " + version + "; use the version of OnceFS that wrote it");
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    Checks.argument(length >= 0 && length <= in.available(), "a length is out of range");
    return in.readNBytes(length);
  }

  /** Compresses at the fastest level, because it shares the leader's processors. */
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
