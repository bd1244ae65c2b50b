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

/** Reads the rows of replicas and batches, and reports which chunk is damaged. */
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
      // An iterator also fails on damage in neighbouring or overwritten rows.
      return byKeys(chunk);
    }
  }

  /**
   * Reads with point lookups. It reads the state twice to detect a concurrent commit, since a
   * description never changes without the state. A snapshot is avoided, because releasing it would
   * compact the damaged table.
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
   * Visits all replicas.
   *
   * @param known returns the states that are newer than their rows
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
   * Visits the replicas from a chunk on, until the visitor returns false. An unreadable replica
   * ends the scan with an exception that names it.
   */
  public void forEach(
      ChunkId from,
      Function<ChunkId, @Nullable StoredReplica> known,
      Predicate<StoredReplica> visitor)
      throws ReadFailed, StoreDamaged {
    Scan scan = new Scan(from, known, visitor);
    while (scan.more) {
      try {
        scan.scanRows();
      } catch (RocksDBException unreadable) {
        ReadErrors.throwUnlessDamage(unreadable);
        scan.skipDamage();
      }
    }
  }

  /** One scan over the replicas. */
  private final class Scan {
    private final Function<ChunkId, @Nullable StoredReplica> known;
    private final Predicate<StoredReplica> visitor;
    private ChunkId next;
    private boolean more = true;

    Scan(
        ChunkId from,
        Function<ChunkId, @Nullable StoredReplica> known,
        Predicate<StoredReplica> visitor) {
      this.next = from;
      this.known = known;
      this.visitor = visitor;
    }

    /** Scans to the end, or to an unreadable block. */
    void scanRows() throws RocksDBException, ReadFailed, StoreDamaged {
      try (RocksIterator rows = rows()) {
        rows.seek(Keys.description(next));
        while (more && rows.isValid()) {
          ChunkId chunk = chunkOf(rows.key());
          StoredReplica newer = known.apply(chunk);
          visit(chunk, newer != null ? newer : replica(rows));
          while (more && rows.isValid() && Keys.chunkOf(rows.key()) == chunk.value()) {
            rows.next();
          }
        }
        if (more) {
          rows.status();
          more = false;
        }
      }
    }

    /**
     * Finds the next replica through its batch rows, because a damaged block hides an unknown set
     * of chunks. That skips only bare fences.
     */
    void skipDamage() throws ReadFailed, StoreDamaged {
      ChunkId hidden = nextWithBatches();
      if (hidden == null) {
        more = false;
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
      more = replica == null || visitor.test(replica);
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

  /** Reads the one or two rows at the iterator, and leaves it on the last of them. */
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

  /**
   * Returns an open or copying replica, whose position is that after its last batch, or null if it
   * was dropped meanwhile.
   */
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

  /**
   * Returns the position before a batch with an LSN of at least 1, or null if there is no such
   * batch.
   */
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
