package io.oncefs.storage.rocksdb.database;

import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.BatchRow;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.DescriptionRow;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.RowReader;
import io.oncefs.storage.rocksdb.format.StateRow;
import io.oncefs.storage.rocksdb.format.WriterTableRow;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads the rows of replicas and batches, and says where one is damaged. */
public final class ReplicaRows {
  private final Database database;

  public ReplicaRows(Database database) {
    this.database = database;
  }

  public @Nullable StoredReplica replica(ChunkId chunk) throws ReadFailed, StoreDamaged {
    try (RocksIterator rows = rows()) {
      rows.seek(Keys.description(chunk));
      StoredReplica replica =
          rows.isValid() && Keys.chunkOf(rows.key()) == chunk.value() ? replica(rows) : null;
      rows.status();
      return replica;
    } catch (RocksDBException unreadable) {
      // A search also meets what is damaged beside these rows, or was before they were written.
      return byKeys(chunk);
    }
  }

  /**
   * Reads the state twice, since a commit may come in between: whatever changes a description
   * changes that, too. To release a snapshot would have RocksDB merge the damaged table.
   */
  private @Nullable StoredReplica byKeys(ChunkId chunk) throws ReadFailed, StoreDamaged {
    try {
      byte[] state = row(Keys.state(chunk));
      byte[] before;
      byte[] description;
      do {
        before = state;
        description = row(Keys.description(chunk));
        state = row(Keys.state(chunk));
      } while (!Arrays.equals(before, state));
      return description == null && state == null ? null : replica(chunk, description, state);
    } catch (RocksDBException unreadable) {
      throw ReadErrors.damage(chunk, 0, "its state cannot be read", unreadable);
    }
  }

  private byte @Nullable [] row(byte[] key) throws RocksDBException {
    return database.rocks().get(database.replicas(), database.reads(), key);
  }

  /**
   * All of them.
   *
   * @param known states that are newer than their rows
   */
  public void forEach(
      Function<ChunkId, @Nullable StoredReplica> known, Consumer<StoredReplica> visitor)
      throws ReadFailed, StoreDamaged {
    forEach(
        new ChunkId(1),
        known,
        each -> {
          visitor.accept(each);
          return true;
        });
  }

  /**
   * Those from a chunk on, until the visitor says stop. One that cannot be read ends it, and is
   * named.
   */
  public void forEach(
      ChunkId from,
      Function<ChunkId, @Nullable StoredReplica> known,
      Predicate<StoredReplica> visitor)
      throws ReadFailed, StoreDamaged {
    Walk walk = new Walk(from, known, visitor);
    while (walk.goesOn) {
      try {
        walk.overRows();
      } catch (RocksDBException unreadable) {
        ReadErrors.throwUnlessDamage(unreadable);
        walk.overNextWithBatches();
      }
    }
  }

  /** One way through all replicas. */
  private final class Walk {
    private final Function<ChunkId, @Nullable StoredReplica> known;
    private final Predicate<StoredReplica> visitor;
    private ChunkId next;
    private boolean goesOn = true;

    Walk(
        ChunkId from,
        Function<ChunkId, @Nullable StoredReplica> known,
        Predicate<StoredReplica> visitor) {
      this.next = from;
      this.known = known;
      this.visitor = visitor;
    }

    /** To the end, or to a block of a table that cannot be read. */
    void overRows() throws RocksDBException, ReadFailed, StoreDamaged {
      try (RocksIterator rows = rows()) {
        rows.seek(Keys.description(next));
        while (goesOn && rows.isValid()) {
          ChunkId chunk = chunkOf(rows.key());
          StoredReplica newer = known.apply(chunk);
          visit(chunk, newer != null ? newer : replica(rows));
          while (goesOn && rows.isValid() && Keys.chunkOf(rows.key()) == chunk.value()) {
            rows.next();
          }
        }
        if (goesOn) {
          rows.status();
          goesOn = false;
        }
      }
    }

    /**
     * A damaged block hides the rows of many chunks, and does not say of which. Whatever holds
     * anything has batches, too; what is passed over are fences of chunks that never came.
     */
    void overNextWithBatches() throws ReadFailed, StoreDamaged {
      ChunkId hidden = nextWithBatches();
      if (hidden == null) {
        goesOn = false;
      } else {
        StoredReplica newer = known.apply(hidden);
        visit(hidden, newer != null ? newer : replica(hidden));
      }
    }

    private @Nullable ChunkId nextWithBatches() throws ReadFailed, StoreDamaged {
      try (RocksIterator batches =
          database.rocks().newIterator(database.batches(), database.reads())) {
        batches.seek(Keys.place(next, 0));
        batches.status();
        return batches.isValid() ? new ChunkId(Keys.chunkOf(batches.key())) : null;
      } catch (RocksDBException unreadable) {
        throw ReadErrors.damage(next, 0, "it may have batches that cannot be read", unreadable);
      }
    }

    private void visit(ChunkId chunk, @Nullable StoredReplica replica) {
      next = new ChunkId(chunk.value() + 1);
      goesOn = replica == null || visitor.test(replica);
    }
  }

  private RocksIterator rows() {
    return database.rocks().newIterator(database.replicas(), database.reads());
  }

  private static ChunkId chunkOf(byte[] key) throws StoreDamaged {
    long chunk = key.length == 9 ? Keys.chunkOf(key) : 0;
    if (chunk < 1) {
      throw new StoreDamaged("a row of replicas has an impossible key", null);
    }
    return new ChunkId(chunk);
  }

  /** Reads the one or two rows from here on; the iterator is left on the last of them. */
  private @Nullable StoredReplica replica(RocksIterator rows)
      throws RocksDBException, ReadFailed, StoreDamaged {
    ChunkId chunk = chunkOf(rows.key());
    byte[] description = null;
    if (Keys.isDescription(rows.key())) {
      description = rows.value();
      rows.next();
      rows.status();
    }
    boolean hasState =
        rows.isValid() && Keys.isState(rows.key()) && Keys.chunkOf(rows.key()) == chunk.value();
    return replica(chunk, description, hasState ? rows.value() : null);
  }

  private @Nullable StoredReplica replica(
      ChunkId chunk, byte @Nullable [] descriptionRow, byte @Nullable [] stateRow)
      throws ReadFailed, StoreDamaged {
    try {
      ChunkDescription description =
          descriptionRow == null
              ? null
              : DescriptionRow.read(Keys.description(chunk), descriptionRow);
      if (stateRow == null) {
        throw new CorruptRow("its state is missing");
      }
      StateRow state = StateRow.read(Keys.state(chunk), stateRow);
      if (!state.phase().grows()) {
        return new StoredReplica(
            chunk, state.phase(), description, state.prepared(), state.committed());
      }
      RowReader.check(description != null, "it is open without a description");
      return growing(chunk, state.phase(), description);
    } catch (CorruptRow broken) {
      throw new StoreDamaged(chunk, 0, String.valueOf(broken.getMessage()), broken);
    }
  }

  /** Where batches may follow it stands after the last one; null if it was dropped meanwhile. */
  private @Nullable StoredReplica growing(
      ChunkId chunk, Phase phase, @Nullable ChunkDescription description)
      throws ReadFailed, StoreDamaged {
    try (RocksIterator batches =
        database.rocks().newIterator(database.batches(), database.reads())) {
      batches.seekForPrev(Keys.place(chunk, Integer.MAX_VALUE));
      batches.status();
      if (!batches.isValid() || Keys.chunkOf(batches.key()) != chunk.value()) {
        return null;
      }
      byte[] key = batches.key();
      if (Keys.numberOf(key) == 0) {
        Position after = WriterTableRow.after(key, batches.value());
        return new StoredReplica(chunk, phase, description, after, 0);
      }
      BatchRow.Head last = BatchRow.head(key, batches.value());
      return new StoredReplica(chunk, phase, description, last.after(), last.committed());
    } catch (RocksDBException | CorruptRow unreadable) {
      throw ReadErrors.damage(chunk, 0, "its last batch cannot be read", unreadable);
    }
  }

  public @Nullable FirstBatch firstBatch(ChunkId chunk) throws ReadFailed, StoreDamaged {
    byte[] descriptionKey = Keys.description(chunk);
    byte[] tableKey = Keys.place(chunk, 0);
    try {
      byte[] table = database.rocks().get(database.batches(), database.reads(), tableKey);
      byte[] description =
          database.rocks().get(database.replicas(), database.reads(), descriptionKey);
      if (table == null || description == null) {
        return null;
      }
      return new FirstBatch(
          DescriptionRow.read(descriptionKey, description),
          WriterTableRow.read(tableKey, table).table());
    } catch (RocksDBException | CorruptRow unreadable) {
      throw ReadErrors.damage(chunk, 0, "batch 0 cannot be read", unreadable);
    }
  }

  /** Where this batch (LSN 1 or above) begins; null if there is no such batch. */
  @Nullable Position positionBefore(ChunkId chunk, long lsn) throws ReadFailed, StoreDamaged {
    byte[] key = Keys.place(chunk, lsn);
    try {
      byte[] row = database.rocks().get(database.batches(), database.reads(), key);
      return row == null ? null : BatchRow.head(key, row).before();
    } catch (RocksDBException | CorruptRow unreadable) {
      throw ReadErrors.damage(chunk, 0, "batch " + lsn + " cannot be read", unreadable);
    }
  }
}
