package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;

/**
 * Writes the state of a source into checkpoints, and reads it back.
 *
 * <p>Since version 2, the state begins with the input and the record format, and a source with
 * others refuses it. Each split has them too, because a restored reader does not wait for the
 * enumerator.
 */
final class StateSerializers {
  private static final int VERSION = 2;

  private StateSerializers() {}

  /** Writes a position and an end offset. */
  record Splits(SourceSettings settings) implements SimpleVersionedSerializer<FileSplit> {
    @Override
    public int getVersion() {
      return VERSION;
    }

    @Override
    public byte[] serialize(FileSplit split) throws IOException {
      DataOutputSerializer out = create(settings);
      write(split, out);
      return out.getCopyOfBuffer();
    }

    @Override
    public FileSplit deserialize(int version, byte[] bytes) throws IOException {
      return readSplit(open(settings, version, bytes));
    }
  }

  /** Writes a flag and two counted lists. */
  record Enumerators(SourceSettings settings)
      implements SimpleVersionedSerializer<EnumeratorState> {
    @Override
    public int getVersion() {
      return VERSION;
    }

    @Override
    public byte[] serialize(EnumeratorState state) throws IOException {
      DataOutputSerializer out = create(settings);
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
      DataInputDeserializer in = open(settings, version, bytes);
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

  private static DataOutputSerializer create(SourceSettings settings) throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(256);
    out.writeUTF(settings.path());
    out.writeUTF(settings.format().name());
    return out;
  }

  private static DataInputDeserializer open(SourceSettings settings, int version, byte[] bytes)
      throws IOException {
    if (version < 1 || version > VERSION) {
      throw new IOException("the source's state has the unknown version " + version);
    }
    DataInputDeserializer in = new DataInputDeserializer(bytes);
    if (version == 1) {
      return in;
    }
    String path = in.readUTF();
    String format = in.readUTF();
    if (!path.equals(settings.path()) && !path.equals(settings.renamedFrom())) {
      throw new IOException(
          "the source's state is for the input "
              + path
              + ", not "
              + settings.path()
              + ". If the input was renamed, build the source with renamedFrom(\""
              + path
              + "\"). To read another input, start the job without this state");
    }
    if (!format.equals(settings.format().name())) {
      throw new IOException(
          "the source's state for "
              + path
              + " has the record format "
              + format
              + ", not "
              + settings.format()
              + ". Build the source with that format, or start the job without this state");
    }
    return in;
  }

  private static void write(FileSplit split, DataOutputSerializer out) throws IOException {
    out.writeUTF(split.position().toString());
    out.writeLong(split.endOffset());
  }

  private static FileSplit readSplit(DataInputDeserializer in) throws IOException {
    return new FileSplit(InputPosition.parse(in.readUTF()), in.readLong());
  }
}
