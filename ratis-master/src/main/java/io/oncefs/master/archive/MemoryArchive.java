package io.oncefs.master.archive;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps an archive in memory, for the simulator and for tests. It is not thread-safe. */
public final class MemoryArchive implements ArchiveStore {
  private static final int PAGE = 7;

  private final NavigableMap<String, byte[]> objects = new TreeMap<>();
  private final BooleanSupplier fails;

  /**
   * @param fails is asked whether a call fails. A put is asked before and after it takes effect.
   */
  public MemoryArchive(BooleanSupplier fails) {
    this.fails = fails;
  }

  /** Returns the objects, which the caller may change. */
  public NavigableMap<String, byte[]> objects() {
    return objects;
  }

  private void mayFail() throws IOException {
    if (fails.getAsBoolean()) {
      throw new IOException("the archive is down");
    }
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    mayFail();
    objects.put(name, bytes);
    mayFail();
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    mayFail();
    return objects.get(name);
  }

  @Override
  public List<String> list(String directory, String after) throws IOException {
    mayFail();
    return objects.tailMap(after.isEmpty() ? directory : after, false).keySet().stream()
        .takeWhile(each -> each.startsWith(directory))
        .limit(PAGE)
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    mayFail();
    objects.remove(name);
  }

  @Override
  public String location() {
    return "memory";
  }
}
