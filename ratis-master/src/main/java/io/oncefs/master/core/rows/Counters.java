package io.oncefs.master.core.rows;

import io.oncefs.master.tables.Codec;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.Rows;
import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.FeatureLevel;

/** Numbers that live in the state, so that every master gives the same ids. */
public final class Counters {
  /**
   * From feature level 2 on, {@link Counter#VALID_KNOWN} is this number plus the level, and is
   * stored in one byte. Every master reads that counter before it applies an entry, so one that
   * does not know the level stops instead of misreading the tables.
   */
  private static final long LEVEL_BASE = Long.MAX_VALUE - Byte.MAX_VALUE;

  private static final Codec<Long> VALUE =
      new Codec<>() {
        @Override
        public byte[] encode(Long value) {
          return value > LEVEL_BASE
              ? new byte[] {(byte) (value - LEVEL_BASE)}
              : Keys.NUMBER.encode(value);
        }

        @Override
        public Long decode(byte[] bytes) {
          return bytes.length == 1
              ? Long.valueOf(LEVEL_BASE + FeatureLevel.of(bytes[0]).number())
              : Keys.NUMBER.decode(bytes);
        }
      };

  private static final TableSpec<String, Long> TABLE =
      new TableSpec<>("counters", KeyCodecs.text(), VALUE);

  private final Table<String, Long> counters;

  public Counters(TableSource tables) {
    this.counters = tables.table(TABLE);
  }

  /** What a counter is called, and where it begins. */
  public enum Counter {
    /** The next id of a file or a transaction; 1 is the root. */
    NEXT_FILE("next-file", 2),
    NEXT_CHUNK("next-chunk", 1),
    /** Names an order to a store, to copy or to drop. */
    NEXT_ORDER("next-order", 1),
    NEXT_DELETION("next-deletion", 1),
    /**
     * Chunks from here to {@link #SPARED_TO} may have been given by masters that are lost: nobody
     * knows what they hold, so copies of them are never dropped.
     */
    SPARED_FROM("spared-from", 0),
    SPARED_TO("spared-to", 0),
    /** Led time at the last restore: what was in the trash then ages from there. */
    RESTORED_LED_MILLIS("restored-led-millis", 0),
    /** 1 if replicas are not to be moved from full servers to empty ones. */
    BALANCING_OFF("balancing-off", 0),
    /** The top directory of the snapshot that is being built; 0 if there is none. */
    BUILDING_SNAPSHOT("building-snapshot", 0),
    /** Above 0 if it is known by store where sealed chunks are valid. It also marks the format. */
    VALID_KNOWN("valid-known", 0),
    /**
     * Moves on when a sealed chunk changes, or one is sealed with fewer valid replicas than asked.
     */
    SEALED_CHANGES("sealed-changes", 0),
    /** Moves on with each change of a row of a chunkserver, or of its duty. */
    SERVER_CHANGES("server-changes", 0),
    /** Registered chunkservers. */
    SERVERS("servers", 0),
    /** Transactions that are open or prepared. */
    TRANSACTIONS_UNDECIDED("transactions-undecided", 0),
    TRANSACTIONS_COMMITTED("transactions-committed", 0),
    TRANSACTIONS_ABORTED("transactions-aborted", 0),
    TRANSACTIONS_FENCED("transactions-fenced", 0),
    TRANSACTIONS_EXPIRED("transactions-expired", 0),
    /** Bytes of all staged files, with open chunks at their capacity. */
    STAGED_BYTES("staged-bytes", 0),
    /** Remembered requests. */
    REQUESTS("requests", 0),
    /** See {@link io.oncefs.master.model.Stamp#ledMillis}. */
    LED_MILLIS("led-millis", 0);

    private final String key;
    private final long first;

    Counter(String key, long first) {
      this.key = key;
      this.first = first;
    }
  }

  /** What the counter stands at. */
  public static long read(RowSource source, Counter counter) {
    return valueIn(source.rows(TABLE), counter);
  }

  /** Whether the counter still has its first value. */
  public static boolean isUnused(RowSource source, Counter counter) {
    return read(source, counter) == counter.first;
  }

  private static long valueIn(Rows<String, Long> rows, Counter counter) {
    Long value = rows.get(counter.key);
    return value == null ? counter.first : value;
  }

  public long get(Counter counter) {
    return valueIn(counters, counter);
  }

  /** What the counter stands at; it moves on by one. */
  public long take(Counter counter) {
    long value = get(counter);
    counters.put(counter.key, value + 1);
    return value;
  }

  /** Returns the feature level of the tables. */
  public static FeatureLevel level(RowSource source) {
    return levelOf(read(source, Counter.VALID_KNOWN));
  }

  private static FeatureLevel levelOf(long marker) {
    return marker > LEVEL_BASE ? FeatureLevel.of((int) (marker - LEVEL_BASE)) : FeatureLevel.V1;
  }

  /** Whether the tables are at this feature level or a later one. */
  public boolean supports(FeatureLevel level) {
    return levelOf(get(Counter.VALID_KNOWN)).includes(level);
  }

  /** Raises the tables to at least this level, before the first row that needs it. */
  public void raiseTo(FeatureLevel level) {
    if (!supports(level)) {
      raise(Counter.VALID_KNOWN, LEVEL_BASE + level.number());
    }
  }

  /** Moves the counter by a difference. */
  public void add(Counter counter, long difference) {
    if (difference != 0) {
      counters.put(counter.key, get(counter) + difference);
    }
  }

  /** Raises the counter to at least this value and says where it stands then. */
  public long raise(Counter counter, long value) {
    long current = get(counter);
    if (value > current) {
      counters.put(counter.key, value);
      return value;
    }
    return current;
  }
}
