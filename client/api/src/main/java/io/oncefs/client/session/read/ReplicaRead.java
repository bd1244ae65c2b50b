package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.read.ChunkLocationCache.CachedChunk;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.Backoff;
import io.oncefs.common.ChunkId;
import io.oncefs.common.IdGaps;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of committed bytes from any replica, and verifies their checksum. After a failure
 * it tries the next replica. If none can serve them, it asks the masters for the current locations
 * and starts again, until the deadline.
 *
 * <p>If the chunk's location is cached, the caller's thread sends the request, and the thread that
 * receives a good reply completes it. Everything else runs on the event loop.
 */
final class ReplicaRead {
  private static final long BACKOFF_FIRST_NANOS = 10_000_000L;
  private static final long BACKOFF_CAP_NANOS = 1_000_000_000L;
  private static final int ROUNDS_IF_CORRUPT = 2;

  /**
   * How long to wait for new locations from the masters before the same replicas are tried again.
   */
  private static final long REFRESH_WAIT_NANOS = 1_000_000_000L;

  private final ReadContext source;
  private final ClientContext context;
  private final long offset;
  private final int max;
  private final long provenLength;
  private final long truncations;
  private final long initialNewestChunk;
  private final long deadlineNanos;
  private final CompletableFuture<Slice> bytes = new CompletableFuture<>();

  /**
   * The fields from here on belong to the event loop, except in the first request for a cached
   * chunk.
   */
  private final List<String> problems = new ArrayList<>(0);

  private @Nullable Backoff backoff;
  private int corruptRounds;

  /** Whether the masters named this round's replicas. An older list may lack an intact one. */
  private boolean locationsCurrent;

  /** Grows with the rounds in which a replica was silent. */
  private final AttemptTimeout timeout = new AttemptTimeout();

  private boolean timedOut;

  /** Why a replica of this round refused the chunk token's rights. */
  private @Nullable String denial;

  private boolean deniedBefore;

  /** The chunk of the current round, in which each replica is asked at most once. */
  private @Nullable CachedChunk current;

  private List<ReplicaLocation> replicas = List.of();
  private long sentNanos;
  private int tried;
  private int unanswered;

  /**
   * Whether a replica of this round has bad bytes. {@link #mayRecover} says whether another may
   * have good ones.
   */
  private boolean corrupt;

  private boolean mayRecover;

  private ReplicaRead(
      ReadContext source, long offset, int max, long provenLength, long truncations) {
    this.source = source;
    this.context = source.context();
    this.offset = offset;
    this.max = max;
    this.provenLength = provenLength;
    this.truncations = truncations;
    this.initialNewestChunk = source.chunks().newest();
    this.deadlineNanos = context.deadline();
  }

  /**
   * Reads from one to {@code max} bytes, and stops at the end of a chunk. Any thread may call it.
   * The future's callbacks must not block.
   *
   * @param offset below {@code provenLength}
   * @param provenLength a length of the file that is known to be committed
   * @param truncations the number of truncations that this length refers to
   */
  static CompletableFuture<Slice> read(
      ReadContext source, long offset, int max, long provenLength, long truncations) {
    ReplicaRead read = new ReplicaRead(source, offset, max, provenLength, truncations);
    CachedChunk known = source.chunks().known(offset);
    if (known != null) {
      read.startRound(known);
    } else {
      read.context.loop().execute(read::locate);
    }
    return read.bytes;
  }

  private void locate() {
    if (IdGaps.isRestoreSince(initialNewestChunk, source.chunks().newest())) {
      // The length was proven before the restore, so it says nothing about the new chunks.
      fail(ChunkLocationCache.restoredMeanwhile());
      return;
    }
    context.when(
        source.chunks().at(offset, provenLength, truncations, deadlineNanos),
        found -> {
          Failure refused = source.chunks().refusal(truncations, offset, offset + max);
          if (refused != null) {
            fail(refused);
          } else if (found.isPresent()) {
            startRound(found.get());
          } else {
            problems.add("the master knows no chunk at offset " + offset);
            nextRound(this::locate);
          }
        },
        this::fail);
  }

  private void relocate(CachedChunk stale) {
    CompletableFuture<Boolean> refreshed = source.chunks().refresh(stale.chunk());
    long waitNanos = Math.min(REFRESH_WAIT_NANOS, Math.max(0, deadlineNanos - context.now()) / 2);
    context.loop().after(waitNanos, () -> refreshed.complete(false));
    context.when(
        refreshed,
        answered -> {
          locationsCurrent = answered;
          locate();
        },
        this::fail);
  }

  private void startRound(CachedChunk found) {
    ChunkInfo.Image image = found.chunk().image();
    if (image != null && image.keyDestroyed()) {
      fail(
          Failure.of(
              Failure.Kind.CORRUPT,
              "offset "
                  + offset
                  + " of "
                  + source.chunks().file()
                  + " can never be read again, because the key "
                  + image.encoding().keyName()
                  + " was destroyed"));
      return;
    }
    if (found.chunk().description().replicas().isEmpty()) {
      problems.add("the masters know no replica of " + found.chunk().description().chunk());
      context.loop().execute(() -> nextRound(() -> relocate(found)));
      return;
    }
    current = found;
    replicas = source.inOrder(found.chunk(), offset, provenLength);
    tried = 0;
    unanswered = 0;
    boolean several = replicas.size() > 1;
    sendToNext(found, null);
    if (several) {
      source.hedging().watch(this);
    }
  }

  /**
   * Sends the request last, because its reply may be handled on another thread at once.
   *
   * @param slow for a hedged request, the server that has not answered yet
   */
  private void sendToNext(CachedChunk cached, @Nullable StoreId slow) {
    ReplicaLocation replica = replicas.get(tried);
    tried++;
    unanswered++;
    ChunkId chunk = cached.chunk().description().chunk();
    long skipped = cached.chunk().offsetInChunk();
    long offsetInExtent = offset - cached.start();
    int wanted = (int) Math.min(max, cached.committed() - offsetInExtent);
    long now = context.now();
    sentNanos = now;
    long timeoutNanos =
        Math.min(timeout.nanos(context.settings().readAttemptNanos()), deadlineNanos - now);
    context
        .chunkCalls()
        .call(
            replica.destination(),
            new Read(chunk, skipped + offsetInExtent, wanted, skipped + cached.committed(), 0),
            Math.max(1, timeoutNanos),
            new Attempt(cached, replica, wanted, now, slow));
  }

  /** Whether the read has completed. Thread-safe. */
  boolean isDone() {
    return bytes.isDone();
  }

  /** Returns the time since the last request was sent. */
  long waitedNanos() {
    return context.now() - sentNanos;
  }

  int bytes() {
    return max;
  }

  /** Returns the chunk that it waits for, or null between two rounds. */
  @Nullable ChunkInfo chunk() {
    return current == null ? null : current.chunk();
  }

  /** Whether the server that it waits for has sent no reply since another has overtaken it. */
  boolean waitsForSuspect() {
    return current != null && source.health().isOvertaken(replicas.get(tried - 1).store());
  }

  /**
   * Sends a hedged request to the next replica, and marks the slow one for other readers, unless it
   * is in the client's rack. Returns whether an untried replica is left.
   */
  boolean hedge() {
    CachedChunk cached = current;
    if (cached != null && !isDone() && tried < replicas.size()) {
      ReplicaLocation slow = replicas.get(tried - 1);
      if (!source.isNear(cached.chunk(), slow)) {
        source.health().failed(slow.store());
      }
      sendToNext(cached, slow.store());
    }
    return tried < replicas.size();
  }

  /** One request to one replica. */
  private final class Attempt implements CallListener<ChunkReply> {
    private final CachedChunk cached;
    private final ReplicaLocation replica;
    private final int wanted;
    private final long sentNanos;
    private final @Nullable StoreId slow;

    Attempt(
        CachedChunk cached,
        ReplicaLocation replica,
        int wanted,
        long sentNanos,
        @Nullable StoreId slow) {
      this.cached = cached;
      this.replica = replica;
      this.wanted = wanted;
      this.sentNanos = sentNanos;
      this.slow = slow;
    }

    @Override
    public void onReply(ChunkReply reply) {
      source.health().onReply(replica.store());
      if (!(reply instanceof ReadBytes read) || read.bytes().length() == 0 || !isIntact(read)) {
        context.loop().execute(() -> onProblem(reply));
      } else if (bytes.complete(read.bytes())) {
        // Only the replica that answered first counts.
        source.health().onSuccess(replica.store());
        if (slow != null) {
          source.health().onOvertaken(slow);
        }
        if (cached.chunk().tier().isEmpty()) {
          source.hedging().recordLatency(max, context.now() - sentNanos);
        }
      }
    }

    @Override
    public void onFailure(CallFailure failure, String detail) {
      context
          .loop()
          .execute(() -> {
            mayRecover = true;
            timedOut |= failure == CallFailure.TIMEOUT;
            source.health().failed(replica.store());
            onAttemptFailed(failure.describe(detail));
          });
    }

    private boolean isIntact(ReadBytes read) {
      return read.bytes().length() <= wanted && read.bytes().crc32c() == read.crc32c();
    }

    private void onProblem(ChunkReply reply) {
      if (reply instanceof ReadBytes read && read.bytes().length() > 0) {
        corrupt = true;
        source.health().failed(replica.store());
        context.reportDamage(cached.chunk().description().chunk(), replica.store());
        onAttemptFailed("checksum mismatch");
      } else if (reply instanceof ReadBytes) {
        mayRecover = true;
        onAttemptFailed("no data at offset " + offset);
      } else if (reply instanceof Refused refused) {
        if (refused.code() == Refused.Code.PERMISSION_DENIED) {
          denial = refused.message();
          onAttemptFailed(denial);
          return;
        }
        boolean bad = refused.code() == Refused.Code.CORRUPT;
        corrupt |= bad;
        mayRecover |= !bad;
        // Other replicas are tried first for a while, which works even while no master leads.
        source.health().failed(replica.store());
        onAttemptFailed(refused.describe());
      } else {
        onAttemptFailed("unexpected response type");
      }
    }

    private void onAttemptFailed(String problem) {
      unanswered--;
      source.chunks().maybeRefresh(cached.chunk());
      if (isDone()) {
        return;
      }
      String tier = cached.chunk().tier().isEmpty() ? "" : " in tier " + cached.chunk().tier();
      problems.add(
          cached.chunk().description().chunk()
              + tier
              + " at "
              + replica.address()
              + ": "
              + problem);
      if (tried < replicas.size()) {
        sendToNext(cached, null);
      } else if (unanswered == 0) {
        nextRound(() -> relocate(cached));
      }
    }
  }

  /** Starts another round, because a briefly unreachable replica may have what another has lost. */
  private void nextRound(Runnable then) {
    current = null;
    if (timedOut) {
      timedOut = false;
      timeout.onTimeout();
    }
    if (denial != null && deniedBefore) {
      // The second round had a token that the masters issued for this read.
      fail(Failure.of(Failure.Kind.PERMISSION_DENIED, denial).naming(source.path()));
      return;
    }
    deniedBefore = denial != null;
    denial = null;
    boolean allCorrupt = corrupt && !mayRecover;
    corruptRounds += allCorrupt ? 1 : 0;
    Backoff pauses =
        backoff != null
            ? backoff
            : new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, context.seed());
    backoff = pauses;
    long pause = pauses.nextNanos();
    boolean tooLate = context.now() + pause >= deadlineNanos;
    boolean lost = allCorrupt && locationsCurrent;
    if (tooLate || (lost && corruptRounds >= ROUNDS_IF_CORRUPT)) {
      fail(
          Failure.of(
                  lost ? Failure.Kind.CORRUPT : Failure.Kind.UNAVAILABLE,
                  "no replica could serve offset "
                      + offset
                      + " of "
                      + source.chunks().file()
                      + (tooLate ? " " + context.within(context.settings().requestNanos()) : "")
                      + ": "
                      + describeProblems())
              .because(tooLate ? Reason.Plain.REQUEST_TIMEOUT : Reason.Plain.NONE));
    } else {
      context.stalls().onRetry(describeProblems(), bytes);
      problems.clear();
      corrupt = false;
      mayRecover = false;
      context.loop().after(pause, then);
    }
  }

  private String describeProblems() {
    return problems.isEmpty() ? "none answered" : String.join("; ", problems);
  }

  private void fail(Failure failure) {
    bytes.completeExceptionally(new OperationFailed(failure));
  }
}
