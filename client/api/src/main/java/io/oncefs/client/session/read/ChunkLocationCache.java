package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListChunks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the chunks of one file for reading.
 *
 * <p>A sealed chunk never changes, although its replicas may move and restored masters may not know
 * it. For the open chunk, the cache keeps how much is known to be committed in that very chunk. The
 * file's length alone does not show that: the chunk may have been sealed below it, and a replica
 * that has not heard of the seal still holds aborted bytes.
 *
 * <p>A deleted file stays readable while it is in the trash; appenders and tailers use {@link
 * ClientContext#lastChunk} instead. The cache changes only on the event loop, and {@link #known} is
 * thread-safe.
 */
public final class ChunkLocationCache {
  private static final int PAGE = 64;
  private static final int CHUNKS_MAX = 4_096;
  private static final long DOUBT_NANOS = 5_000_000_000L;

  /**
   * Masters that are restored leave out 2^32 ids or more, and those before them may have given some
   * of these. So a wider gap between two chunks of a file is that of a restore; or nobody appended
   * to it for billions of chunks, and what was kept is merely asked for again.
   */
  private static final long IDS_APART_MAX = 1L << 31;

  private final ClientContext context;
  private final FileId file;
  private final ConcurrentNavigableMap<Long, Place> byStart = new ConcurrentSkipListMap<>();
  private final Map<ChunkInfo, CompletableFuture<Boolean>> looks = new HashMap<>();
  private long lookedNanos;

  /** The highest id of a chunk of the file that was heard of; 0 before the first. */
  private volatile long newest;

  public ChunkLocationCache(ClientContext context, FileId file) {
    this.context = context;
    this.file = file;
    this.lookedNanos = context.now() - DOUBT_NANOS;
  }

  /**
   * A chunk as it was seen last.
   *
   * @param committed so many of its bytes are, whatever becomes of it; all of a sealed one
   */
  record Place(ChunkInfo chunk, long committed) {
    long start() {
      return chunk.description().start();
    }
  }

  private static boolean isSame(ChunkInfo one, ChunkInfo other) {
    return one.description().chunk().equals(other.description().chunk());
  }

  FileId file() {
    return file;
  }

  /**
   * The highest id of a chunk of the file that was heard of; 0 before the first. For any thread.
   */
  long newest() {
    return newest;
  }

  /** Whether masters were restored after one chunk of a file was opened and before another was. */
  static boolean isRestoreBetween(long earlier, long later) {
    return earlier > 0 && later - earlier > IDS_APART_MAX;
  }

  static Failure restoredMeanwhile() {
    return Failure.of(Failure.Kind.STALE, "the masters were restored during the operation");
  }

  /** The chunk in which the byte at this offset is committed, if that is known here. */
  @Nullable Place known(long offset) {
    Map.Entry<Long, Place> entry = byStart.floorEntry(offset);
    return entry != null && offset < entry.getKey() + entry.getValue().committed()
        ? entry.getValue()
        : null;
  }

  /**
   * The chunk in which the byte at this offset is committed; empty if the file has none there.
   *
   * @param provenLength above the offset; a length of the file that was committed before this call
   */
  CompletableFuture<Optional<Place>> at(long offset, long provenLength, long deadlineNanos) {
    Place found = known(offset);
    return found != null
        ? CompletableFuture.completedFuture(Optional.of(found))
        : fetch(offset, provenLength, deadlineNanos);
  }

  /** The chunk the file ends with, as of after this call; empty if it has none. */
  CompletableFuture<Optional<ChunkInfo>> last(long deadlineNanos) {
    return list(Long.MAX_VALUE, 1, deadlineNanos)
        .thenApply(chunks -> chunks.stream().reduce((earlier, later) -> later));
  }

  /** A replica could not serve: it may have been replaced. Asks now and then; nobody waits. */
  void doubt(ChunkInfo chunk) {
    if (!chunk.isOpen() && context.now() - lookedNanos >= DOUBT_NANOS) {
      CompletableFuture<Boolean> unused = lookAgain(chunk);
    }
  }

  /**
   * Asks where a chunk is now; done when that is known, or was given up. It is kept meanwhile, and
   * if no master answers: its replicas may.
   */
  CompletableFuture<Boolean> lookAgain(ChunkInfo chunk) {
    CompletableFuture<Boolean> underWay = looks.get(chunk);
    if (underWay != null) {
      return underWay.copy();
    }
    CompletableFuture<Boolean> look = new CompletableFuture<>();
    looks.put(chunk, look);
    lookedNanos = context.now();
    ListChunks question = new ListChunks(file, chunk.description().start(), PAGE, true);
    context.when(
        context.masters().askAside(question, MasterReply.Chunks.class, context.deadline()),
        answer ->
            looked(
                chunk,
                answer.chunks().stream().anyMatch(each -> isSame(chunk, each)),
                answer.chunks()),
        failure -> looked(chunk, failure.kind() == Failure.Kind.UNAVAILABLE, List.of()));
    return look.copy();
  }

  private void looked(ChunkInfo chunk, boolean stays, List<ChunkInfo> named) {
    if (!stays) {
      forget(chunk);
    }
    learn(named, 0);
    Objects.requireNonNull(looks.remove(chunk)).complete(true);
  }

  private void forget(ChunkInfo chunk) {
    Place known = byStart.get(chunk.description().start());
    if (known != null && known.chunk().equals(chunk)) {
      byStart.remove(known.start());
    }
  }

  private CompletableFuture<Optional<Place>> fetch(
      long offset, long provenLength, long deadlineNanos) {
    long before = newest;
    return list(offset, PAGE, deadlineNanos)
        .thenCompose(
            chunks -> {
              hear(chunks);
              if (isRestoreBetween(before, newest)) {
                // The length was proven, and this may have been answered, by the masters before.
                return OperationFailed.future(restoredMeanwhile());
              }
              keepAll(chunks, provenLength);
              return CompletableFuture.completedFuture(Optional.ofNullable(known(offset)));
            });
  }

  /** Hears which chunks there are; after a restore none that was kept need be the file's. */
  void hear(List<ChunkInfo> chunks) {
    long highest = highest(chunks);
    if (isRestoreBetween(newest, highest)) {
      byStart.clear();
    }
    newest = Math.max(newest, highest);
  }

  private static long highest(List<ChunkInfo> chunks) {
    return chunks.stream().mapToLong(each -> each.description().chunk().value()).max().orElse(0);
  }

  private CompletableFuture<List<ChunkInfo>> list(long offset, int max, long deadlineNanos) {
    return context
        .masters()
        .ask(new ListChunks(file, offset, max, true), MasterReply.Chunks.class, deadlineNanos)
        .thenApply(MasterReply.Chunks::chunks);
  }

  /**
   * Learns of the file's last chunks. What is told late of the last ones before a restore is not
   * kept: their primaries may still answer.
   *
   * @param provenLength a length of the file; if one of the chunks is open, this was committed
   *     before the master was asked, or comes from that chunk's primary
   */
  void learn(List<ChunkInfo> chunks, long provenLength) {
    hear(chunks);
    if (!isRestoreBetween(highest(chunks), newest)) {
      keepAll(chunks, provenLength);
    }
  }

  private void keepAll(List<ChunkInfo> chunks, long provenLength) {
    long unknown =
        chunks.stream().filter(each -> !byStart.containsKey(each.description().start())).count();
    if (byStart.size() + unknown > CHUNKS_MAX) {
      byStart.clear();
    }
    chunks.forEach(each -> keep(each, provenLength - each.description().start()));
  }

  private void keep(ChunkInfo chunk, long committedIfOpen) {
    Place at = byStart.get(chunk.description().start());
    Place known = at != null && isSame(at.chunk(), chunk) ? at : null;
    if (chunk.sealedAt() != null) {
      put(new Place(chunk, chunk.sealedAt().length()));
    } else if (known == null) {
      put(new Place(chunk, committedIfOpen));
    } else if (known.chunk().isOpen()) {
      put(new Place(chunk, Math.max(known.committed(), committedIfOpen)));
    }
  }

  private void put(Place place) {
    if (place.committed() > 0) {
      byStart.put(place.start(), place);
    }
  }
}
