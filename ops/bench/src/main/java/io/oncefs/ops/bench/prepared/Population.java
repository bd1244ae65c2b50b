package io.oncefs.ops.bench.prepared;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.file.FileOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Describes a generated data set. Each file has one sealed chunk, each directory has 1,000 files,
 * and the replicas are spread evenly over the servers. Everything is computed from these few
 * values.
 *
 * <p>The ids are those that creating the files in order would assign.
 *
 * @param servers each chunkserver's host:port
 * @param replicas the number of replicas of each chunk
 * @param chunkBytes the length of each chunk
 */
public record Population(long files, List<String> servers, int replicas, int chunkBytes) {
  public static final String ROOT = "/many";

  /** A directory fills exactly one page of a listing. */
  public static final int FILES_PER_DIRECTORY = Limits.PAGE_MAX;

  public static final long FILES_MAX = 100_000_000;

  /** Every server is in its first generation. */
  public static final Generation GENERATION = new Generation(1);

  /** The arbitrary creation time of all files. */
  static final long CREATED_MILLIS = 1_700_000_000_000L;

  /** The id of {@link #ROOT}, the first directory created after the file system's root. */
  static final FileId ROOT_ID = new FileId(2);

  private static final long STORES = 0x5CA1EL;
  private static final long CAPACITY = 64L << 20;

  public Population {
    servers = List.copyOf(servers);
    Checks.argument(
        files >= 1
            && files <= FILES_MAX
            && replicas >= 1
            && replicas <= servers.size()
            && chunkBytes >= 1
            && chunkBytes <= Limits.RECORD_BYTES_MAX,
        "%s files of %s bytes with %s replicas on %s servers",
        files,
        chunkBytes,
        replicas,
        servers.size());
  }

  /** Returns placeholder addresses on which nothing listens. */
  public static List<String> unusedAddresses(int servers) {
    return IntStream.rangeClosed(1, servers).mapToObj(each -> "127.0.0.1:" + each).toList();
  }

  public static StoreId store(int serverIndex) {
    return new StoreId(new Id128(STORES, serverIndex + 1L));
  }

  /** Returns the index of a store's server, or -1 if it is not in this population. */
  public int serverIndexOf(StoreId store) {
    long number = store.id().low() - 1;
    return store.id().high() == STORES && number >= 0 && number < servers.size()
        ? (int) number
        : -1;
  }

  long directories() {
    return (files + FILES_PER_DIRECTORY - 1) / FILES_PER_DIRECTORY;
  }

  static String directoryName(long directory) {
    return String.format(java.util.Locale.ROOT, "%06d", directory);
  }

  static String fileName(long file) {
    return String.format(java.util.Locale.ROOT, "%03d", file % FILES_PER_DIRECTORY);
  }

  /** Returns the path of a file's directory. */
  public static String directoryOf(long file) {
    return ROOT + "/" + directoryName(file / FILES_PER_DIRECTORY);
  }

  public static String path(long file) {
    return directoryOf(file) + "/" + fileName(file);
  }

  static FileId directoryId(long directory) {
    return new FileId(ROOT_ID.value() + 1 + directory * (FILES_PER_DIRECTORY + 1));
  }

  static FileId fileId(long file) {
    long directory = file / FILES_PER_DIRECTORY;
    return new FileId(directoryId(directory).value() + 1 + file % FILES_PER_DIRECTORY);
  }

  /** Returns the first unused file id. */
  long nextFileId() {
    return fileId(files - 1).value() + 1;
  }

  public static ChunkId chunk(long file) {
    return new ChunkId(file + 1);
  }

  FileOptions options() {
    return new FileOptions(replicas, Math.min(2, replicas), CAPACITY);
  }

  /** Whether a server holds a replica of a file's chunk. */
  public boolean isOn(int serverIndex, long file) {
    return Math.floorMod(serverIndex - file, (long) servers.size()) < replicas;
  }

  /**
   * Returns the first file at or after {@code from} that has a replica on the server. The result
   * may be past the last file.
   */
  public long nextOn(int serverIndex, long from) {
    long ahead = Math.floorMod(serverIndex - from, (long) servers.size());
    return ahead < replicas ? from : from + ahead - replicas + 1;
  }

  /** Returns the number of replicas on a server. */
  public long chunksOn(int serverIndex) {
    long rounds = files / servers.size();
    long count = rounds * replicas;
    for (long file = rounds * servers.size(); file < files; file++) {
      count += isOn(serverIndex, file) ? 1 : 0;
    }
    return count;
  }

  ChunkDescription description(long file) {
    List<ReplicaLocation> locations = new ArrayList<>();
    for (int i = 0; i < replicas; i++) {
      int serverIndex = (int) ((file + i) % servers.size());
      locations.add(new ReplicaLocation(store(serverIndex), GENERATION, servers.get(serverIndex)));
    }
    return new ChunkDescription(chunk(file), fileId(file), 0, CAPACITY, locations, null);
  }
}
