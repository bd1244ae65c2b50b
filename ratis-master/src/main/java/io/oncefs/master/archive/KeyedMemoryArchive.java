package io.oncefs.master.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One master's view of a {@link MemoryArchive}, for the simulator and for tests. It models
 * encryption: an object is marked with the newest secret of the master's key, and only a key with
 * that secret reads it.
 */
public final class KeyedMemoryArchive implements ArchiveStore {
  private final MemoryArchive shared;
  private final Supplier<List<Integer>> keyFile;
  private List<Integer> loaded;

  /**
   * @param keyFile returns the secrets of the key's versions, the newest last
   */
  public KeyedMemoryArchive(MemoryArchive shared, Supplier<List<Integer>> keyFile) {
    this.shared = shared;
    this.keyFile = keyFile;
    this.loaded = keyFile.get();
  }

  @Override
  public String loadKey() throws IOException {
    loaded = keyFile.get();
    if (loaded.isEmpty()) {
      throw new IOException("there is no key");
    }
    return loaded.toString();
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    shared.put(
        name,
        ByteBuffer.allocate(Integer.BYTES + bytes.length)
            .putInt(loaded.get(loaded.size() - 1))
            .put(bytes)
            .array());
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    byte[] object = shared.get(name);
    if (object == null) {
      return null;
    } else if (object.length < Integer.BYTES
        || !loaded.contains(ByteBuffer.wrap(object).getInt())) {
      throw new Locked(name + " cannot be decrypted");
    }
    return Arrays.copyOfRange(object, Integer.BYTES, object.length);
  }

  @Override
  public List<String> list(String directory, String after) throws IOException {
    return shared.list(directory, after);
  }

  @Override
  public void delete(String name) throws IOException {
    shared.delete(name);
  }

  @Override
  public String location() {
    return shared.location();
  }
}
