package io.oncefs.common;

/**
 * Hard bounds, in one place. Defaults that an operator may change are in reference.conf instead.
 */
public final class Limits {
  private Limits() {}

  /** Bytes of one record (one append). */
  public static final int RECORD_BYTES_MAX = 8 << 20;

  /** Payload bytes of one batch, unless a single record is larger. */
  public static final int BATCH_BYTES_MAX = 4 << 20;

  /** Records of one batch, and of one append request. */
  public static final int BATCH_RECORDS_MAX = 4_096;

  /**
   * Batches and records of one chunk. This bounds the cost of rebuilding a writer table or finding
   * a record.
   */
  public static final int CHUNK_RECORDS_MAX = 1 << 20;

  public static final long CHUNK_BYTES_MIN = 64 << 10;
  public static final long CHUNK_BYTES_MAX = 1L << 30;

  /** A chunk may grow to this multiple of its capacity, which outlasts an election. */
  public static final int CHUNK_OVERFLOW_FACTOR = 4;

  public static final int REPLICATION_MAX = 7;

  /** Bytes of one message on the wire. */
  public static final int MESSAGE_BYTES_MAX = 64 << 20;

  /** Bytes of one read reply. */
  public static final int READ_BYTES_MAX = 4 << 20;

  /** Bytes of a cold chunk that a reader announces, and a server downloads, with one request. */
  public static final int PREFETCH_BYTES_MAX = 8 << 20;

  public static final int PATH_BYTES_MAX = 4_096;
  public static final int NAME_BYTES_MAX = 255;
  public static final int PATH_DEPTH_MAX = 256;
  public static final int WRITER_NAME_BYTES_MAX = 255;

  /** Rows of a file's writer table; at the cap new writers are refused. */
  public static final int WRITERS_PER_FILE_MAX = 100_000;

  /**
   * Bytes of the ids of all writers of a file, beyond which new writers are refused. It is enough
   * for {@link #WRITERS_PER_FILE_MAX} writers with 80 bytes each. The table is copied to every new
   * chunk, so its size determines the pause there.
   */
  public static final int WRITER_IDS_BYTES_MAX = 8 << 20;

  /** The highest writer epoch. It is unreachable by counting, and far from an overflow. */
  public static final long WRITER_EPOCH_MAX = 1L << 62;

  /** Results that a writer's row keeps until its client confirms that it has received them. */
  public static final int WRITER_WINDOW_MAX = 4_096;

  /**
   * Results that all rows of a writer table keep together, so that the largest table fits in one
   * message.
   */
  public static final int TABLE_RESULTS_MAX = 1 << 17;

  /** Attributes of one file or directory. */
  public static final int ATTRIBUTES_MAX = 64;

  /** Bytes of the names and values of all attributes of one file or directory. */
  public static final int ATTRIBUTE_BYTES_MAX = 64 << 10;

  /** Sources of one concat. */
  public static final int CONCAT_SOURCES_MAX = 10_000;

  /**
   * Extents that one truncate, concat or clone may move, because it is applied as one log entry.
   */
  public static final int EXTENTS_PER_CHANGE_MAX = 65_536;

  /** Files that one transaction appends to. */
  public static final int TRANSACTION_PARTS_MAX = 1_000;

  /** Bytes that one transaction appends to all its files. */
  public static final long TRANSACTION_BYTES_MAX = 64L << 30;

  /** Bytes that a small transaction sends with its commit. Further parts are pushed or staged. */
  public static final int SMALL_TRANSACTION_BYTES_MAX = 1 << 20;

  /**
   * Bytes that the leader forwards to one file in a round of small transactions. They fit into an
   * empty chunk of the smallest size, which may grow to four times its capacity.
   */
  public static final int ROUND_BYTES_PER_FILE_MAX = 256 << 10;

  /**
   * Bytes that a small transaction pushes to the primaries. Its part for one file is one record.
   */
  public static final int PUSHED_BYTES_MAX = RECORD_BYTES_MAX;

  /** Parts of one round. This keeps its log entry small. */
  public static final int ROUND_PARTS_MAX = 4 * TRANSACTION_PARTS_MAX;

  /** Characters of all paths that are sent with the commits of one round. */
  public static final int ROUND_PATH_CHARS_MAX = 128 << 10;

  /**
   * Bytes of a file whose content is sent with the request that creates it. The leading master
   * forwards them to every replica, so larger files go to the chunkservers directly.
   */
  public static final int SMALL_FILE_BYTES_MAX = 256 << 10;

  /** Transactions of a cluster that are open or prepared. */
  public static final int TRANSACTIONS_UNDECIDED_MAX = 10_000;

  /** Bytes that undecided transactions may stage, for each chunkserver of the cluster. */
  public static final long STAGED_BYTES_PER_SERVER_MAX = 64L << 30;

  /** How long a transaction may stay open, and how long it may stay prepared. */
  public static final long TRANSACTION_TIMEOUT_MILLIS_MAX = 7 * 86_400_000L;

  /** Runs of consecutive commits to the same files that are remembered for a transaction name. */
  public static final int TRANSACTION_RUNS_MAX = 10_000;

  /** The highest sequence of a transaction name. */
  public static final long TRANSACTION_SEQUENCE_MAX = 1L << 62;

  /** Entries of one directory page, one chunk list page, one record search. */
  public static final int PAGE_MAX = 1_000;

  /** The change feeds of a cluster. */
  public static final int FEEDS_MAX = 256;

  /** The mirrors into a cluster that are not promoted. */
  public static final int MIRRORS_MAX = 256;

  /** The locked directories of a cluster. Mirrors and the salvage can add further ones. */
  public static final int LOCKS_MAX = 1_000;

  /** The longest minimum age of a lock, which is 100 years. */
  public static final long LOCK_AGE_MILLIS_MAX = 100 * 365 * 86_400_000L;

  /** The steps of one change to a mirror. */
  public static final int MIRROR_STEPS_MAX = 4_096;

  /** How long a master waits for the next event of a feed before it answers without one. */
  public static final long FEED_WAIT_MILLIS_MAX = 10_000;

  /** How long the master answers a repeated request id with the original result. */
  public static final long REQUEST_RETENTION_MILLIS = 3_600_000;

  /**
   * How long a client may retry a request. It is far below {@link #REQUEST_RETENTION_MILLIS}, after
   * which a retry would be applied again.
   */
  public static final long REQUEST_TIMEOUT_MILLIS_MAX = 600_000;

  /** Bytes of a host:port. */
  public static final int ADDRESS_BYTES_MAX = 300;

  /** Bytes of a human-readable message in a reply. */
  public static final int TEXT_BYTES_MAX = 4_096;

  /** Bytes of one request to a master. */
  public static final int MASTER_REQUEST_BYTES_MAX = 4 << 20;

  /** Requests that one process may have pending at one master. */
  public static final int MASTER_CALLS_MAX = 1_024;

  /** Unanswered calls on one stream, as its client counts them. */
  public static final int STREAM_CALLS_MAX = 65_536;

  /**
   * Bytes of the calls that wait to be sent on one stream while the server does not keep up. The
   * last call may exceed it.
   */
  public static final int STREAM_QUEUED_BYTES_MAX = 64 << 20;

  /**
   * Unanswered calls that a server accepts from one stream. It exceeds what a master's log queues,
   * so that heartbeats on the same stream are still read while the log is stalled.
   */
  public static final int STREAM_UNANSWERED_MAX = 8_192;

  /**
   * Bytes of those calls, including the bytes that reads request and the unsent replies. One more
   * message may be in transit, so a stream costs at most this plus {@link #MESSAGE_BYTES_MAX}.
   */
  public static final int STREAM_UNANSWERED_BYTES_MAX = 32 << 20;

  /**
   * Request results that the masters keep. Beyond this, the oldest are forgotten before their
   * retention ends.
   */
  public static final long REQUESTS_MAX = 4_194_304;
}
