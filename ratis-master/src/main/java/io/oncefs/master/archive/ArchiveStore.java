package io.oncefs.master.archive;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the named objects of one cluster's archive. Every call blocks, and ends within a bounded
 * time. The messages of exceptions are shown to users, and must contain no secret.
 */
public interface ArchiveStore extends AutoCloseable {
  /** No object is larger. */
  int OBJECT_BYTES_MAX = 64 << 20;

  /** Stores an object durably, and completely or not at all. It may replace one. */
  void put(String name, byte[] bytes) throws IOException;

  /** Returns an object, or null if it does not exist. */
  byte @Nullable [] get(String name) throws IOException;

  /**
   * Lists the next names in a directory, in ascending order. An empty page is the last one.
   *
   * @param directory ends with a slash, and begins each name
   * @param after only greater names are listed
   */
  List<String> list(String directory, String after) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(String name) throws IOException;

  /**
   * Reads the key again. Until the next call, only that key is used.
   *
   * @return a fingerprint that changes with the key; empty if the store needs no key
   * @throws IOException if the key is missing or unreadable
   */
  default String loadKey() throws IOException {
    return "";
  }

  /**
   * Announces that the next calls of {@link #get} are for these objects, in this order. Some may be
   * left out.
   */
  default void prefetch(List<String> names) {}

  /** Returns a warning for each setting of the store that may harm an archive. */
  default List<String> inspect() throws IOException {
    return List.of();
  }

  /** Names the place for a message. */
  String location();

  @Override
  default void close() {}

  /** Thrown for an object that exists, but is not what was stored. */
  class Damaged extends IOException {
    private static final long serialVersionUID = 1L;

    public Damaged(String message) {
      super(message);
    }
  }

  /** Thrown for an object whose key is missing or wrong. It may be intact. */
  final class Locked extends Damaged {
    private static final long serialVersionUID = 1L;

    public Locked(String message) {
      super(message);
    }
  }
}
