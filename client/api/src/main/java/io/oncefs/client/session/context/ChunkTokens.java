package io.oncefs.client.session.context;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.LruCache;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.security.ChunkToken;
import io.oncefs.protocol.security.Grant;
import io.oncefs.protocol.security.WriterOwnership;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the chunk tokens that come with the masters' replies. A token that is used in the second
 * half of its lifetime is renewed in the background, so no request waits for a master. Thread-safe.
 */
public final class ChunkTokens {
  private static final int TOKENS_MAX = 65_536;
  private static final long RETRY_NANOS = 1_000_000_000L;

  private static final class Entry {
    @Nullable Slice token;
    @Nullable FileId file;
    int rights;

    /** A request whose reply brings a new token. */
    MasterRequest renewal;

    /** The middle of the token's lifetime. */
    long freshUntilNanos;

    long renewAtNanos;
    boolean renewing;

    /** Why the masters refused the last renewal; null if they did not. */
    @Nullable String refusal;

    Entry(ChunkId chunk, long nowNanos) {
      this.renewal = new MasterRequest.DescribeChunk(chunk);
      this.renewAtNanos = nowNanos;
    }
  }

  private final Clock clock;
  private final LruCache<ChunkId, Entry> entries;
  private volatile @Nullable Function<MasterRequest, CompletableFuture<?>> masters;
  private volatile @Nullable String principal;

  public ChunkTokens(Clock clock) {
    this.clock = clock;
    this.entries = new LruCache<>(TOKENS_MAX, chunk -> new Entry(chunk, clock.nanos()));
  }

  /** Sets how the masters are asked. The function must not block. */
  public void renewWith(Function<MasterRequest, CompletableFuture<?>> ask) {
    masters = ask;
  }

  /** Marks random bits as the id of one of this user's writers. */
  public Id128 ownWriterId(Id128 random) {
    String user = principal;
    return user == null ? random : WriterOwnership.randomIdOf(user, random);
  }

  /** Stores the tokens of a reply. */
  public void onGrant(MasterRequest request, MasterReply.Granted granted) {
    Grant grant = granted.grant();
    principal = grant.principal();
    if (grant.chunkTokens().isEmpty()) {
      return;
    }
    Map<ChunkId, ChunkInfo> chunks = new HashMap<>();
    ChunkInfo.allIn(granted.reply()).forEach(each -> chunks.put(each.description().chunk(), each));
    long renewAt = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(grant.lifetimeMillis()) / 2;
    for (Slice signed : grant.chunkTokens()) {
      ChunkToken token = ChunkToken.parse(signed);
      keep(signed, token, chunks.get(token.chunk()), renewAt);
    }
  }

  private synchronized void keep(
      Slice signed, ChunkToken token, @Nullable ChunkInfo chunk, long renewAtNanos) {
    Entry entry = entries.get(token.chunk());
    // A shared chunk is reached through the file that borrows it.
    MasterRequest renewal =
        chunk == null || chunk.description().file().equals(token.file())
            ? new MasterRequest.DescribeChunk(token.chunk())
            : new MasterRequest.ListChunks(token.file(), chunk.start(), 1, true);
    boolean weakerByAnotherFile =
        !token.file().equals(entry.file)
            && (entry.rights & ~token.rights() & ~ChunkToken.OWNER) != 0;
    if (weakerByAnotherFile && entry.freshUntilNanos - clock.nanos() > 0) {
      // The first file may be gone by then, as the staged file of a transaction is.
      if (token.allows(ChunkToken.READ)) {
        entry.renewal = renewal;
      }
      return;
    }
    entry.token = signed;
    entry.file = token.file();
    entry.rights = token.rights();
    entry.freshUntilNanos = renewAtNanos;
    entry.renewAtNanos = renewAtNanos;
    entry.refusal = null;
    entry.renewal = renewal;
  }

  /** Returns the token to send now, or null if there is none yet. */
  public @Nullable Slice tokenFor(ChunkId chunk) {
    Entry entry;
    synchronized (this) {
      entry = entries.get(chunk);
      if (entry.token == null || entry.renewAtNanos - clock.nanos() > 0) {
        return entry.token;
      }
    }
    renew(entry);
    synchronized (this) {
      return entry.token;
    }
  }

  private void renew(Entry entry) {
    Function<MasterRequest, CompletableFuture<?>> ask = masters;
    MasterRequest request;
    synchronized (this) {
      if (entry.renewing || ask == null) {
        return;
      }
      entry.renewing = true;
      entry.renewAtNanos = clock.nanos() + RETRY_NANOS;
      request = entry.renewal;
    }
    var unused = ask.apply(request).whenComplete((reply, thrown) -> renewed(entry, thrown));
  }

  private synchronized void renewed(Entry entry, @Nullable Throwable thrown) {
    entry.renewing = false;
    Failure failure = thrown == null ? null : OperationFailed.failureOf(thrown);
    if (failure != null && failure.kind() == Failure.Kind.PERMISSION_DENIED) {
      entry.refusal = failure.message();
    }
  }

  /** Returns calls that get another token when a chunkserver rejects one. */
  public ChunkCalls renewingOnRejection(ChunkCalls calls) {
    return new ChunkCalls() {
      @Override
      public void call(
          Destination to, ChunkRequest request, long timeout, CallListener<ChunkReply> listener) {
        ChunkId chunk = request.chunk();
        calls.call(
            to,
            request,
            timeout,
            CallListener.of(reply -> listener.onReply(check(chunk, reply)), listener::onFailure));
      }

      @Override
      public void afterReading(Runnable task) {
        calls.afterReading(task);
      }

      @Override
      public boolean runOnSender(Runnable task) {
        return calls.runOnSender(task);
      }
    };
  }

  /** A rejection is worth a retry only until the masters refuse another token. */
  private ChunkReply check(ChunkId chunk, ChunkReply reply) {
    if (!(reply instanceof Refused refused) || refused.code() != Refused.Code.TOKEN_REJECTED) {
      return reply;
    }
    Entry entry;
    String refusal;
    synchronized (this) {
      entry = entries.get(chunk);
      refusal = entry.refusal;
    }
    renew(entry);
    return refusal == null ? reply : new Refused(Refused.Code.PERMISSION_DENIED, 0, refusal);
  }
}
