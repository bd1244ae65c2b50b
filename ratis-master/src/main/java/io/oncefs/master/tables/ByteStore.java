package io.oncefs.master.tables;

import java.nio.file.Path;

/**
 * Defines the storage engine below {@link TypedTables}, which is one ordered space of byte keys.
 *
 * <p>It must keep the guarantees of {@link TableStore}. It may assume a single writer: {@code
 * begin}, {@code checkpoint} and {@code restore} are not called while a write is open. {@code
 * applied} and {@code view} may be called from any thread at any time.
 */
public interface ByteStore extends AutoCloseable {
  AppliedPosition applied();

  ByteWrite begin();

  ByteView view();

  void checkpoint(Path directory);

  void verify();

  void restore(Path checkpoint);

  @Override
  void close();
}
