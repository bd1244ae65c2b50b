package io.oncefs.client.session.read;

import io.oncefs.client.core.Backoff;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.RetryCause;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.LastTailSealer;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.MasterReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Follows a growing file, and delivers every committed byte once and in order.
 *
 * <p>Known bytes are read ahead. At the end of the file, it long-polls the primary of the open
 * chunk. It asks the masters for the tail when that chunk ends, and every few seconds ({@link
 * FollowedTail}). If restored masters lack bytes that were already delivered, every further call
 * fails. The same holds if a truncation cuts off such bytes; one above them goes unnoticed.
 *
 * <pre>
 * BEHIND  --all that is known was given-->  AT_END
 * AT_END  --more is known committed-->      BEHIND
 * AT_END  --the chunk ended, or no answer-->  ask the masters; the open chunk is sealed if its primary is gone
 * </pre>
 */
public final class TailSession {
  private static final int WAIT_MILLIS = 1_000;

  /**
   * Bytes asked for at the end, where an answer may be long in coming. A server counts them among
   * what a client's reads there may ask for together for as long as it holds the answer back, so
   * hundreds of files can be followed. What else is committed is read as what lies behind is.
   */
  static final int AT_END_BYTES = 64 << 10;

  private static final long PAUSE_FIRST_NANOS = 5_000_000L;
  private static final long PAUSE_CAP_NANOS = 250_000_000L;

  /** Between looks at a file that nobody appends to, after some seconds of shorter ones. */
  private static final long IDLE_PAUSE_NANOS = 2_000_000_000L;

  private static final int LOOKS_BEFORE_IDLE = 20;

  private final ClientContext context;
  private final ChunkLocationCache chunks;
  private final RestoreCheck restores;
  private final long readAheadBytes;
  private final Backoff pauses;
  private final FollowedTail tail;
  private FileReadSession reading;

  private @Nullable CompletableFuture<List<Slice>> waiting;
  private boolean ended;
  private long position;

  /** So much of the file is committed, at least. */
  private long proven;

  private @Nullable ReadAhead behind;

  /** The last chunk whose primary said that it ended. */
  private @Nullable ChunkId over;

  /** How often in a row the masters knew of no open chunk and of no more bytes. */
  private int looksInVain;

  public TailSession(
      ClientContext context,
      ChunkLocationCache chunks,
      FileReadSession reading,
      long from,
      long readAheadBytes) {
    this.context = context;
    this.chunks = chunks;
    this.reading = reading;
    this.restores = new RestoreCheck(context, chunks);
    this.tail = new FollowedTail(context, chunks.file());
    this.position = from;
    this.readAheadBytes = readAheadBytes;
    this.pauses = new Backoff(PAUSE_FIRST_NANOS, PAUSE_CAP_NANOS, context.seed());
  }

  public FileId file() {
    return chunks.file();
  }

  /**
   * What comes next, at least one byte, however long that takes; nothing at the end of a finished
   * file. One call at a time; after a failure the next call goes on at the same byte.
   */
  public CompletableFuture<List<Slice>> next() {
    return context.onLoop(
        () -> {
          CompletableFuture<List<Slice>> next = new CompletableFuture<>();
          waiting = next;
          if (ended) {
            context.fail(next, noLonger());
          } else {
            advance(next);
          }
          return next;
        });
  }

  /** Fails what is waited for. Idempotent, from any thread. */
  public void end() {
    context
        .loop()
        .execute(
            () -> {
              ended = true;
              leaveBehind();
              if (waiting != null) {
                context.fail(waiting, noLonger());
              }
            });
  }

  private static Failure noLonger() {
    return Failure.of(Failure.Kind.CLOSED, "the file is no longer followed");
  }

  private void advance(CompletableFuture<List<Slice>> next) {
    if (next.isDone()) {
      return;
    }
    ChunkInfo open = tail.chunk();
    if (isTruncated()) {
      Truncations known = chunks.truncations();
      Failure cut = chunks.cutBelow(known, reading.truncations(), position);
      if (cut == null) {
        startOver(known.count(), next);
      } else {
        context.fail(next, cut);
      }
    } else if (restores.isDue()) {
      context.when(
          restores.check(position),
          same -> startOver(reading.truncations(), next),
          failure -> context.fail(next, failure));
    } else if (position < proven) {
      catchUp(next);
    } else if (open == null) {
      findTail(next);
    } else {
      tail.check();
      awaitMore(open, false, next);
    }
  }

  /**
   * Whether the client has heard of a truncation that {@link #proven} does not take into account.
   */
  private boolean isTruncated() {
    long seen = reading.truncations();
    return seen != ChunkLocationCache.ANY_TRUNCATIONS && seen != chunks.truncations().count();
  }

  /** Whether the lengths in this layout can be compared with those known so far. */
  private boolean isCurrent(FileLayout layout) {
    if (reading.truncations() == ChunkLocationCache.ANY_TRUNCATIONS) {
      reading = reading.afresh(layout.truncations().count());
    }
    return reading.truncations() == layout.truncations().count();
  }

  /**
   * After a restore or a truncation, the delivered bytes are in the file; others that were known
   * need not be.
   */
  private void startOver(long truncations, CompletableFuture<List<Slice>> next) {
    reading = reading.afresh(truncations);
    leaveBehind();
    proven = position;
    tail.forget();
    advance(next);
  }

  private void catchUp(CompletableFuture<List<Slice>> next) {
    ReadAhead ahead =
        behind == null || behind.isAtEnd()
            ? new ReadAhead(reading, position, proven, readAheadBytes)
            : behind;
    behind = ahead;
    context.when(
        context.backOnLoop(ahead.next()),
        runs -> give(runs, next),
        failure -> {
          leaveBehind();
          if (restores.isDue() || isTruncated()) {
            advance(next);
          } else {
            context.fail(next, failure);
          }
        });
  }

  private void leaveBehind() {
    if (behind != null) {
      behind.end();
    }
    behind = null;
  }

  private void give(List<Slice> runs, CompletableFuture<List<Slice>> next) {
    if (next.isDone()) {
      // Nobody hears it: it is read again, if anybody asks again.
      leaveBehind();
      return;
    }
    runs.forEach(each -> position += each.length());
    proven = Math.max(proven, position);
    pauses.reset();
    looksInVain = 0;
    next.complete(runs);
  }

  private void findTail(CompletableFuture<List<Slice>> next) {
    context.when(
        chunks.end(false, context.deadline()),
        found -> {
          tail.forget();
          lookAt(found, next);
        },
        failure -> {
          if (failure.kind() == Failure.Kind.NOT_FOUND) {
            readToTheEnd(failure, next);
          } else {
            context.fail(next, failure);
          }
        });
  }

  /**
   * Nothing more is waited for; but all that the file has still comes. Its last chunk takes appends
   * until it is sealed, which masters do in their own time.
   */
  private void readToTheEnd(Failure deleted, CompletableFuture<List<Slice>> next) {
    tail.forget();
    context.when(
        chunks.end(true, context.deadline()),
        found -> {
          ChunkInfo last = found.layoutOrPlain().openTail();
          if (last == null) {
            readTo(found, next, () -> context.fail(next, deleted));
          } else {
            sealAndLookAgain(last, next);
          }
        },
        failure -> context.fail(next, failure));
  }

  private void sealAndLookAgain(ChunkInfo last, CompletableFuture<List<Slice>> next) {
    context.when(
        LastTailSealer.of(context, last.description().chunk(), context.deadline()),
        decided -> findTail(next),
        failure -> context.fail(next, failure));
  }

  private void lookAt(MasterReply.Chunks found, CompletableFuture<List<Slice>> next) {
    FileLayout layout = found.layoutOrPlain();
    ChunkInfo last = layout.openTail();
    if (last == null) {
      readTo(
          found,
          next,
          layout.finished() ? () -> next.complete(List.of()) : () -> pauseInVain(next));
    } else if (!isCurrent(layout)) {
      advance(next);
    } else {
      chunks.hear(List.of(last));
      looksInVain = 0;
      tail.is(last);
      proven = Math.max(proven, last.description().start());
      advance(next);
    }
  }

  /**
   * Gives what the file has up to the end of its last chunk.
   *
   * @param atEnd done instead if that was given
   */
  private void readTo(
      MasterReply.Chunks found, CompletableFuture<List<Slice>> next, Runnable atEnd) {
    if (!isCurrent(found.layoutOrPlain())) {
      advance(next);
      return;
    }
    chunks.hear(found.chunks());
    long end = found.layoutOrPlain().sealedLength();
    proven = Math.max(proven, end);
    if (end < position) {
      context.fail(next, restores.lost(position));
    } else if (position < proven) {
      advance(next);
    } else {
      atEnd.run();
    }
  }

  /** Goes on if there is more than was given; otherwise looks again in a moment. */
  private void learn(long length, CompletableFuture<List<Slice>> next) {
    proven = Math.max(proven, length);
    if (length < position) {
      context.fail(next, restores.lost(position));
    } else if (position < proven) {
      advance(next);
    } else {
      pause(next);
    }
  }

  /**
   * @param again whether the last question ended with its connection
   */
  private void awaitMore(ChunkInfo chunk, boolean again, CompletableFuture<List<Slice>> next) {
    long within = position - chunk.description().start();
    ChunkId id = chunk.description().chunk();
    long asked = context.now();
    context.call(
        chunk.description().primary().destination(),
        new Read(id, within, AT_END_BYTES, 0, WAIT_MILLIS),
        WAIT_MILLIS * 1_000_000L + context.settings().writer().silenceNanos(),
        reply -> onReply(chunk, asked, reply, next),
        (failure, detail) -> {
          if (RetryCause.of(failure) == RetryCause.BROKEN && !again) {
            awaitMore(chunk, true, next);
          } else {
            measure(next);
          }
        });
  }

  private void onReply(
      ChunkInfo chunk, long asked, ChunkReply reply, CompletableFuture<List<Slice>> next) {
    if (reply instanceof ReadBytes read) {
      long committed = chunk.description().start() + read.committedLength();
      if (read.bytes().length() > 0) {
        chunks.learn(List.of(chunk), reading.truncations(), committed);
        proven = Math.max(proven, committed);
        onBytes(chunk, read, next);
      } else if (read.sealed()) {
        onEnd(chunk.description().chunk(), next);
      } else if (context.now() - asked < WAIT_MILLIS * 1_000_000L / 2) {
        // It holds too many such answers back already.
        pause(next);
      } else {
        advance(next);
      }
    } else if (reply instanceof Refused no && no.code() == Refused.Code.PERMISSION_DENIED) {
      context.fail(next, Failures.ofRefusal(no));
    } else if (reply instanceof Refused no && RetryCause.of(no.code()) == RetryCause.BUSY) {
      pause(next);
    } else {
      measure(next);
    }
  }

  /** Masters that were restored may take it for open until somebody has it sealed again. */
  private void onEnd(ChunkId chunk, CompletableFuture<List<Slice>> next) {
    boolean again = chunk.equals(over);
    over = chunk;
    if (again) {
      measure(next);
    } else {
      findTail(next);
    }
  }

  private void onBytes(ChunkInfo chunk, ReadBytes read, CompletableFuture<List<Slice>> next) {
    if (read.bytes().crc32c() == read.crc32c()) {
      give(List.of(read.bytes()), next);
    } else {
      context.reportDamage(chunk.description().chunk(), chunk.description().primary().store());
      advance(next);
    }
  }

  /** Finds out how long the file is without the answer that did not come. */
  private void measure(CompletableFuture<List<Slice>> next) {
    context.when(
        FileLengthLookup.measure(context, chunks, context.deadline()),
        measured -> {
          tail.forget();
          if (isCurrent(measured.layout())) {
            learn(measured.length(), next);
          } else {
            advance(next);
          }
        },
        failure -> {
          // Without masters there is nobody to ask but the same primary.
          if (failure.kind() != Failure.Kind.UNAVAILABLE) {
            tail.forget();
          }
          context.fail(next, failure);
        });
  }

  /** There is nobody to wait for but whoever appends next, and that may be never. */
  private void pauseInVain(CompletableFuture<List<Slice>> next) {
    looksInVain++;
    if (looksInVain <= LOOKS_BEFORE_IDLE) {
      pause(next);
    } else {
      context.loop().after(IDLE_PAUSE_NANOS, () -> advance(next));
    }
  }

  private void pause(CompletableFuture<List<Slice>> next) {
    context.loop().after(pauses.nextNanos(), () -> advance(next));
  }
}
