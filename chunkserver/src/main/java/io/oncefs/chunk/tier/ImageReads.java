package io.oncefs.chunk.tier;

import io.oncefs.chunk.maintenance.LeaderClient;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileRun;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.rpc.ReadAnswer;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.Timer;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests for a chunk from its image when this server has no replica that can. Clients
 * therefore read cold chunks like any other. Thread-safe.
 */
public final class ImageReads {
  private static final int THREADS = 24;
  private static final int QUEUED_MAX = 256;

  /**
   * A request is refused after this time, while its download continues into the cache. A waiting
   * request uses the budget of its connection, which other reads need too.
   */
  private static final long ANSWER_NANOS = 1_500_000_000L;

  private final ClusterId cluster;
  private final BucketClient buckets;
  private final FragmentReads fragments;
  private final EventLoop loop;
  private final ImageLocator locator;
  private final ImageCache cache;
  private final Workers workers;
  private final Consumer<ChunkId> onDamage;
  private volatile boolean enabled;

  /**
   * @param onDamage called for a chunk whose image is damaged or missing
   */
  public ImageReads(
      Host host,
      EventLoop loop,
      LeaderClient leader,
      ClusterId cluster,
      BucketClient buckets,
      FragmentReads fragments,
      TierSettings settings,
      Consumer<ChunkId> onDamage) {
    this.cluster = cluster;
    this.buckets = buckets;
    this.fragments = fragments;
    this.loop = loop;
    this.locator = new ImageLocator(loop, leader);
    this.cache = new ImageCache(settings.cacheBytes());
    this.workers = new Workers(host, "tier-reader", THREADS, QUEUED_MAX);
    this.onDamage = onDamage;
  }

  /** Starts to look for images, because the cluster has a tier. */
  public void enable() {
    enabled = true;
  }

  /**
   * Returns a receiver of the local replica's reply, which turns to the image if that reply lacks
   * the data.
   */
  public Consumer<ChunkReply> orImage(ChunkRequest request, Consumer<ChunkReply> answer) {
    boolean applies =
        enabled
            && (request instanceof Read
                || request instanceof FindRecords
                || request instanceof FetchBatches
                || request instanceof FetchWriters);
    if (!applies) {
      return answer;
    }
    return local -> {
      if (!lacksData(request, local)) {
        answer.accept(local);
        return;
      }
      locator.locate(
          request.chunk(),
          image -> {
            if (image == null) {
              answer.accept(local);
            } else {
              new PendingRead(request, image, answer).start();
            }
          });
    };
  }

  /** Like {@link #orImage}, for a read whose bytes may come from a file. */
  public ReadAnswer orImage(Read request, ReadAnswer answer) {
    if (!enabled) {
      return answer;
    }
    Consumer<ChunkReply> inMemory = orImage((ChunkRequest) request, answer);
    return new ReadAnswer() {
      @Override
      public void accept(ChunkReply.ReadBytes reply, FileRun bytes) {
        answer.accept(reply, bytes);
      }

      @Override
      public void accept(ChunkReply reply) {
        inMemory.accept(reply);
      }
    };
  }

  /**
   * A server that once had a replica may still have a fence of it, or the part that it had before a
   * seal.
   */
  private static boolean lacksData(ChunkRequest request, ChunkReply local) {
    if (local instanceof ChunkReply.ReadBytes read && request instanceof Read asked) {
      return read.bytes().length() == 0
          && asked.offset() < asked.provenLength()
          && asked.waitMillis() == 0;
    } else if (local instanceof ChunkReply.FoundRecords found
        && request instanceof FindRecords asked) {
      return !found.sealed() && found.nextLsn() == asked.fromLsn();
    }
    return local instanceof Refused refused
        && (refused.code() == Code.NOT_HERE
            || refused.code() == Code.CORRUPT
            || refused.code() == Code.DIVERGED);
  }

  /** One request that is answered from an image. */
  private final class PendingRead {
    private final ChunkRequest request;
    private final ImageLocation image;
    private final Consumer<ChunkReply> answer;
    private final AtomicBoolean answered = new AtomicBoolean();

    PendingRead(ChunkRequest request, ImageLocation image, Consumer<ChunkReply> answer) {
      this.request = request;
      this.image = image;
      this.answer = answer;
    }

    void start() {
      Timer deadline = loop.after(ANSWER_NANOS, () -> unavailable("has not answered yet"));
      boolean accepted =
          workers.submit(
              () -> {
                if (!answered.get()) {
                  run();
                }
                if (answered.get()) {
                  deadline.cancel();
                }
              });
      if (!accepted) {
        unavailable("has too many waiting reads");
      }
    }

    private void run() {
      String key = ImageFormat.key(cluster, image.id());
      StripeReader stripe = image.tier().isCode() ? new StripeReader(image, fragments) : null;
      ImageReader.Source source =
          stripe != null
              ? stripe
              : (offset, length) -> buckets.get(image.tier(), key, offset, length);
      try {
        reply(serve(new ImageReader(image, source, cache)));
        if (stripe != null && stripe.isDegraded()) {
          locator.forget(request.chunk());
        }
      } catch (ImageDamaged damaged) {
        locator.forget(request.chunk());
        locator.locate(request.chunk(), current -> onDamaged(damaged, current));
      } catch (IOException failed) {
        if (failed instanceof BucketClient.ObjectRefused) {
          onDamage.accept(request.chunk());
        }
        locator.forget(request.chunk());
        unavailable("cannot be read: " + failed.getMessage());
      }
    }

    /** An image that the masters no longer name was deleted on purpose. */
    private void onDamaged(ImageDamaged damaged, @Nullable ImageLocation current) {
      if (image.equals(current)) {
        onDamage.accept(request.chunk());
        reply(new Refused(Code.CORRUPT, 0, String.valueOf(damaged.getMessage())));
      } else {
        unavailable("may no longer have " + request.chunk());
      }
    }

    private ChunkReply serve(ImageReader reader) throws IOException {
      Position end = image.sealedAt();
      if (request instanceof Read read) {
        Slice bytes =
            read.offset() < end.length() ? reader.payload(read.offset(), read.max()) : Slice.EMPTY;
        return new ChunkReply.ReadBytes(bytes, bytes.crc32c(), end.length(), true);
      } else if (request instanceof FindRecords find) {
        return reader.find(find);
      } else if (request instanceof FetchWriters fetch && fetch.sealedAt().equals(end)) {
        return new ChunkReply.Writers(reader.writers());
      } else if (request instanceof FetchBatches fetch
          && fetch.sealedAt().equals(end)
          && fetch.fromLsn() < end.lsn()) {
        return reader.batches(fetch.fromLsn(), fetch.maxBytes());
      }
      return new Refused(Code.DIVERGED, 0, request.chunk() + " is sealed at " + end);
    }

    private void unavailable(String problem) {
      reply(new Refused(Code.UNAVAILABLE, 0, "tier " + image.tier().name() + " " + problem));
    }

    private void reply(ChunkReply reply) {
      if (!answered.getAndSet(true)) {
        answer.accept(reply);
      }
    }
  }

  public void close() {
    workers.close();
  }
}
