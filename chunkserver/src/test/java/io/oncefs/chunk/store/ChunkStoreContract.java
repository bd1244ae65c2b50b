package io.oncefs.chunk.store;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract suite that every chunk store must pass. A store's test class extends it. Each
 * implemented interface tests one group of the guarantees of {@link ChunkStore}.
 */
public abstract class ChunkStoreContract
    implements UnitContract,
        SealContract,
        CopyContract,
        ReadContract,
        OpeningContract,
        SpaceContract,
        ThreadsContract,
        OracleContract {
  @TempDir private @Nullable Path temporary;

  private @Nullable Path directory;
  private @Nullable ChunkStore store;

  /** Returns the provider of the store under test. */
  protected abstract ChunkStoreProvider provider();

  /**
   * Simulates a crash of the process that has {@code directory} open.
   *
   * @return the directory that holds the state after the crash, which may be the same one
   */
  protected abstract Path crashed(ChunkStore running, Path directory) throws Exception;

  /**
   * Discards the end of the latest writes, as an interrupted write or a faulty disk would. Does
   * nothing unless overridden.
   */
  protected void tear(Path crashed, Random random) throws Exception {}

  @BeforeEach
  final void formatAndOpen() throws StoreException {
    directory = temporary().resolve("store");
    provider().format(directory, CLUSTER, STORE);
    store = provider().open(directory, SETTINGS);
  }

  @AfterEach
  final void closeStore() {
    store().close();
  }

  protected final Path temporary() {
    return Objects.requireNonNull(temporary);
  }

  /** Returns the directory of the currently open store. */
  protected final Path directory() {
    return Objects.requireNonNull(directory);
  }

  @Override
  public final ChunkStore store() {
    return Objects.requireNonNull(store);
  }

  @Override
  public final ChunkStore reopen(StoreSettings settings) throws StoreException {
    store().close();
    store = provider().open(directory(), settings);
    return store;
  }

  @Override
  public final ChunkStore crash() throws Exception {
    directory = crashed(store(), directory());
    store = provider().open(directory, SETTINGS);
    return store;
  }

  @Override
  public final ChunkStore crashTorn(Random random) throws Exception {
    directory = crashed(store(), directory());
    tear(directory, random);
    store = provider().open(directory, SETTINGS);
    return store;
  }
}
