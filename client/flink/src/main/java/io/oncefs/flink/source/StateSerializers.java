package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;

/** Writes the state of a source into checkpoints, and reads it back. */
final class StateSerializers {
  private static final int VERSION = 1;

  private StateSerializers() {}

  /** Writes a position and an end offset. */
  static final class Splits implements SimpleVersionedSerializer<FileSplit> {
    @Override
    public int getVersion() {
      return VERSION;
    }

    @Override
    public byte[] serialize(FileSplit split) throws IOException {
      DataOutputSerializer out = new DataOutputSerializer(128);
      write(split, out);
      return out.getCopyOfBuffer();
    }

    @Override
    public FileSplit deserialize(int version, byte[] bytes) throws IOException {
      return readSplit(open(version, bytes));
    }
  }

  /** Writes a flag and two counted lists. */
  static final class Enumerators implements SimpleVersionedSerializer<EnumeratorState> {
    @Override
    public int getVersion() {
      return VERSION;
    }

    @Override
    public byte[] serialize(EnumeratorState state) throws IOException {
      DataOutputSerializer out = new DataOutputSerializer(1_024);
      out.writeBoolean(state.started());
      out.writeInt(state.known().size());
      for (InputPosition each : state.known()) {
        out.writeUTF(each.toString());
      }
      out.writeInt(state.unassigned().size());
      for (FileSplit each : state.unassigned()) {
        write(each, out);
      }
      return out.getCopyOfBuffer();
    }

    @Override
    public EnumeratorState deserialize(int version, byte[] bytes) throws IOException {
      DataInputDeserializer in = open(version, bytes);
      boolean started = in.readBoolean();
      List<InputPosition> known = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        known.add(InputPosition.parse(in.readUTF()));
      }
      List<FileSplit> unassigned = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        unassigned.add(readSplit(in));
      }
      return new EnumeratorState(started, known, unassigned);
    }
  }

  private static DataInputDeserializer open(int version, byte[] bytes) throws IOException {
    if (version != VERSION) {
      throw new IOException("the source's state has the unknown version " + version);
    }
    return new DataInputDeserializer(bytes);
  }

  private static void write(FileSplit split, DataOutputSerializer out) throws IOException {
    out.writeUTF(split.position().toString());
    out.writeLong(split.endOffset());
  }

  private static FileSplit readSplit(DataInputDeserializer in) throws IOException {
    return new FileSplit(InputPosition.parse(in.readUTF()), in.readLong());
  }
}
