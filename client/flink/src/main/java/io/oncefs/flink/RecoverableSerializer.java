package io.oncefs.flink;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** Encodes a {@link Recoverable} as its two paths in modified UTF-8, followed by two longs. */
final class RecoverableSerializer<T extends RecoverableWriter.CommitRecoverable>
    implements SimpleVersionedSerializer<T> {
  private static final int VERSION = 2;

  private final Class<T> type;

  RecoverableSerializer(Class<T> type) {
    this.type = type;
  }

  @Override
  public int getVersion() {
    return VERSION;
  }

  @Override
  public byte[] serialize(T state) throws IOException {
    Recoverable recoverable = (Recoverable) state;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeUTF(recoverable.target());
    out.writeUTF(recoverable.inProgress());
    out.writeLong(recoverable.length());
    out.writeLong(recoverable.sequence());
    out.writeLong(recoverable.fileId());
    return bytes.toByteArray();
  }

  @Override
  public T deserialize(int version, byte[] bytes) throws IOException {
    if (version < 1 || version > VERSION) {
      throw new IOException("unknown version " + version + " of the OnceFS writer's state");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    return type.cast(
        new Recoverable(
            in.readUTF(),
            in.readUTF(),
            in.readLong(),
            in.readLong(),
            version == 1 ? 0 : in.readLong()));
  }
}
