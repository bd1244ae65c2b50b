package io.oncefs.chunk.tier;

import io.oncefs.chunk.engine.Engine;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Images;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.StoredImage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.DeleteImages;
import io.oncefs.protocol.ChunkRequest.ListImages;
import io.oncefs.protocol.ChunkRequest.RecallImage;
import io.oncefs.protocol.ChunkRequest.TierTask;
import io.oncefs.protocol.ChunkRequest.UploadImage;
import io.oncefs.protocol.ChunkRequest.VerifyImage;
import io.oncefs.protocol.ImageId;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.Tier;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the masters' tasks in tiers. A task may outlast a call, so a caller is told that it
 * is in progress, and the result is kept briefly for the next call. Thread-safe.
 */
public final class TierTasks {
  private static final Logger LOG = LoggerFactory.getLogger(TierTasks.class);
  private static final int THREADS = 4;
  private static final int QUEUED_MAX = 32;
  private static final long PROGRESS_REPLY_NANOS = 1_000_000_000L;
  private static final long RESULT_KEPT_NANOS = 3_000_000_000L;

  private final ClusterId cluster;
  private final StoreId self;
  private final BucketClient buckets;
  private final Engine engine;
  private final EventLoop loop;
  private final TierSettings settings;
  private final LocalReplicas replicas;
  private final FragmentReads fragments;
  private final StripeTasks stripes;

  /** Transfers have their own threads, so that they do not delay listings and probes. */
  private final Workers transfers;

  private final Workers others;

  /** Used on the loop. */
  private final Map<TierTask, Running> running = new HashMap<>();

  private static final class Running {
    private final List<Consumer<ChunkReply>> waiting = new ArrayList<>();
    private @Nullable ChunkReply result;
  }

  /** A step of a task, which may block. */
  interface Work {
    void run() throws IOException;
  }

  public TierTasks(
      Host host,
      EventLoop loop,
      ChunkStore store,
      Engine engine,
      BucketClient buckets,
      ChunkCalls calls,
      FragmentReads fragments,
      TierSettings settings) {
    this.cluster = store.cluster();
    this.self = store.store();
    this.buckets = buckets;
    this.engine = engine;
    this.loop = loop;
    this.settings = settings;
    this.replicas = new LocalReplicas(store);
    this.fragments = fragments;
    this.stripes =
        new StripeTasks(replicas, calls, fragments, buckets::throttle, settings.blockBytes());
    this.transfers = new Workers(host, "tier-transfer", THREADS, QUEUED_MAX);
    this.others = new Workers(host, "tier-task", THREADS, QUEUED_MAX);
  }

  public void handle(TierTask task, Consumer<ChunkReply> answer) {
    loop.execute(
        () -> {
          Running known = running.get(task);
          Running state = known == null ? new Running() : known;
          if (state.result != null) {
            running.remove(task);
            answer.accept(state.result);
            return;
          }
          state.waiting.add(answer);
          loop.after(
              PROGRESS_REPLY_NANOS,
              () -> {
                if (state.waiting.remove(answer)) {
                  answer.accept(
                      new Refused(
                          Code.IN_HAND, 0, "tier " + task.tier().name() + " has not answered yet"));
                }
              });
          if (known == null) {
            running.put(task, state);
            submit(task, () -> run(task));
          }
        });
  }

  private void submit(TierTask task, Work work) {
    boolean transfer =
        task instanceof UploadImage
            || task instanceof VerifyImage
            || task instanceof RecallImage
            || task instanceof ChunkRequest.StripeTask;
    boolean accepted =
        (transfer ? transfers : others)
            .submit(
                () -> {
                  try {
                    work.run();
                  } catch (LocalReplicas.Unusable unusable) {
                    finish(task, unusable.refusal());
                  } catch (ImageDamaged damaged) {
                    LOG.warn("{}", damaged.getMessage());
                    finish(
                        task, new Refused(Code.CORRUPT, 0, String.valueOf(damaged.getMessage())));
                  } catch (IOException failed) {
                    finish(
                        task,
                        new Refused(
                            Code.UNAVAILABLE,
                            TierTask.BUCKET_FAILED,
                            String.valueOf(failed.getMessage())));
                  }
                });
    if (!accepted) {
      finish(task, new Refused(Code.OVERLOADED, 0, "this server has too many tasks in tiers"));
    }
  }

  private void finish(TierTask task, ChunkReply result) {
    loop.execute(
        () -> {
          Running state = Objects.requireNonNull(running.get(task));
          state.result = result;
          if (state.waiting.isEmpty()) {
            loop.after(RESULT_KEPT_NANOS, () -> running.remove(task, state));
          } else {
            running.remove(task);
            while (!state.waiting.isEmpty()) {
              state.waiting.remove(0).accept(result);
            }
          }
        });
  }

  private StripeTasks.Progress progressOf(TierTask task) {
    return new StripeTasks.Progress() {
      @Override
      public void submit(Work step) {
        TierTasks.this.submit(task, step);
      }

      @Override
      public void finish(ChunkReply result) {
        TierTasks.this.finish(task, result);
      }
    };
  }

  private void run(TierTask task) throws IOException {
    if (task instanceof ChunkRequest.StripeTask stripe) {
      stripes.run(stripe, progressOf(task));
      return;
    } else if (task instanceof RecallImage recall) {
      ImageReader reader = open(recall.image());
      reader.verify();
      engine.request(
          new ChunkRequest.Inspect(task.chunk()), local -> beginRecall(recall, reader, local));
      return;
    }
    ChunkReply result = new ChunkReply.Done();
    if (task instanceof UploadImage upload) {
      ImageWriter image =
          new ImageWriter(replicas, upload.chunk(), upload.sealedAt(), settings.blockBytes());
      buckets.put(task.tier(), ImageFormat.key(cluster, upload.id()), image);
      result = new Images(List.of(new StoredImage(upload.id(), image.length())), "");
    } else if (task instanceof VerifyImage verify) {
      open(verify.image()).verify();
    } else if (task instanceof ListImages list) {
      result = list(list);
    } else if (task instanceof DeleteImages delete) {
      for (ImageId each : delete.ids()) {
        buckets.delete(task.tier(), ImageFormat.key(cluster, each));
      }
    } else {
      probe(task.tier());
    }
    finish(task, result);
  }

  private ImageReader open(ImageLocation image) throws IOException {
    String key = ImageFormat.key(cluster, image.id());
    return ImageReader.uncached(
        image,
        image.tier().isCode()
            ? new StripeReader(image, fragments)
            : (offset, length) -> buckets.get(image.tier(), key, offset, length),
        buckets::throttle);
  }

  private Images list(ListImages request) throws IOException {
    String directory = ImageFormat.directory(cluster);
    List<StoredImage> images = new ArrayList<>();
    String last = "";
    for (BucketClient.Entry each :
        buckets.list(
            request.tier(),
            directory,
            request.startAfter().isEmpty() ? "" : directory + request.startAfter(),
            request.max())) {
      last = each.key().substring(directory.length());
      ImageId id = ImageId.parse(last);
      if (id != null) {
        images.add(new StoredImage(id, each.bytes()));
      }
    }
    if (!images.isEmpty()) {
      // The masters judge a tier's health by its listings, and a bucket may refuse only downloads.
      buckets.get(request.tier(), directory + images.get(0).id().name(), 0, 1);
    }
    return new Images(images, last);
  }

  /** Makes each kind of call that the tier needs. */
  private void probe(Tier tier) throws IOException {
    String key = ImageFormat.directory(cluster) + "probe-" + self;
    Slice bytes = Slice.of(key.getBytes(StandardCharsets.UTF_8));
    buckets.put(tier, key, BucketClient.Content.of(bytes));
    boolean ranged = buckets.get(tier, key, 1, 2).equals(bytes.slice(1, 2));
    boolean listed = !buckets.list(tier, key, "", 1).isEmpty();
    buckets.delete(tier, key);
    if (!ranged || !listed) {
      throw new IOException(
          "a new object " + (ranged ? "is not listed" : "cannot be read by range"));
    }
  }

  private void beginRecall(RecallImage task, ImageReader reader, ChunkReply local) {
    if (!(local instanceof ChunkReply.Inspected replica)) {
      finish(task, local);
    } else if (replica.state() == ChunkReply.ReplicaState.SEALED
        && replica.prepared().equals(reader.sealedAt())) {
      finish(task, new ChunkReply.Done());
    } else if (replica.description() == null
        || replica.state() == ChunkReply.ReplicaState.COPYING) {
      continueRecall(task, reader, replica.prepared());
    } else {
      finish(
          task,
          new Refused(Code.DIVERGED, 0, "this server has another replica of " + task.chunk()));
    }
  }

  private void continueRecall(RecallImage task, ImageReader reader, Position at) {
    if (at.lsn() >= reader.sealedAt().lsn()) {
      engine.finishCopy(task.chunk(), reader.sealedAt(), reply -> finish(task, reply));
      return;
    }
    submit(
        task,
        () ->
            engine.copy(
                task.chunk(),
                reader.batches(at.lsn(), Limits.READ_BYTES_MAX),
                stored -> {
                  if (stored instanceof ChunkReply.Vote vote) {
                    continueRecall(task, reader, vote.prepared());
                  } else {
                    finish(task, stored);
                  }
                }));
  }

  /** Ends all use of the store. Calls to a bucket may still be in progress afterwards. */
  public void close() {
    replicas.close();
    transfers.close();
    others.close();
  }
}
