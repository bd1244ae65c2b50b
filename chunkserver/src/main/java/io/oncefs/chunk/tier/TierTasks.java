package io.oncefs.chunk.tier;

import io.oncefs.chunk.engine.Engine;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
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
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierUpload;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.io.IOException;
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

  private static final Refused TOO_MANY_TASKS =
      new Refused(Code.OVERLOADED, 0, "this server has too many tasks in tiers");

  private final ClusterId cluster;

  private final BucketClient buckets;
  private final UploadHistory uploads;
  private final Engine engine;
  private final EventLoop loop;
  private final Keyring keyring;
  private final ImageEncoder encoder;
  private final LocalReplicas replicas;
  private final FragmentReads fragments;
  private final StripeTasks stripes;
  private final BucketTasks bucketTasks;

  /** Transfers have their own threads, so that they do not delay listings and probes. */
  private final Workers transfers;

  private final Workers others;
  private final Workers keyProbes;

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
      UploadHistory uploads,
      ChunkCalls calls,
      FragmentReads fragments,
      Keyring keyring,
      TierSettings settings) {
    this.cluster = store.cluster();
    this.bucketTasks = new BucketTasks(cluster, store.store(), buckets);
    this.buckets = buckets;
    this.uploads = uploads;
    this.engine = engine;
    this.loop = loop;
    this.keyring = keyring;
    this.replicas = new LocalReplicas(store);
    this.fragments = fragments;
    this.encoder = new ImageEncoder(replicas, keyring, settings.blockBytes());
    this.stripes = new StripeTasks(encoder, calls, fragments, buckets::throttle);
    this.transfers = new Workers(host, "tier-transfer", THREADS, QUEUED_MAX);
    this.others = new Workers(host, "tier-task", THREADS, QUEUED_MAX);
    this.keyProbes = new Workers(host, "key-probe", THREADS, QUEUED_MAX);
  }

  public void handle(TierTask task, Consumer<ChunkReply> answer) {
    loop.execute(() -> {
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

  /** Answers {@link ChunkRequest.ListTierCredentials}. */
  public void listCredentials(Consumer<ChunkReply> answer) {
    boolean accepted =
        others.submit(() -> {
          try {
            answer.accept(new ChunkReply.Texts(buckets.tiersWithCredentials(), uploads.latest()));
          } catch (IOException failed) {
            answer.accept(new Refused(Code.UNAVAILABLE, 0, String.valueOf(failed.getMessage())));
          }
        });
    if (!accepted) {
      answer.accept(TOO_MANY_TASKS);
    }
  }

  /** Answers {@link ChunkRequest.ProbeKey}. */
  public void probe(ChunkRequest.ProbeKey probe, Consumer<ChunkReply> answer) {
    if (!keyProbes.submit(() -> answer.accept(tryKey(probe)))) {
      answer.accept(TOO_MANY_TASKS);
    }
  }

  private ChunkReply tryKey(ChunkRequest.ProbeKey probe) {
    try {
      if (!probe.check().isEmpty()) {
        keyring.service().unwrap(probe.key(), probe.check());
      }
      if (probe.encrypts()) {
        keyring.service().generate(probe.key());
      }
      String warning = keyring.service().warning(probe.key());
      return warning.isEmpty()
          ? new ChunkReply.Done()
          : new ChunkReply.Texts(List.of(warning), List.of());
    } catch (KeyService.KeyUnavailable missing) {
      return new Refused(
          Code.UNAVAILABLE, missing.kind().detail(), String.valueOf(missing.getMessage()));
    }
  }

  private static Refused refusal(IOException failed) {
    return new Refused(
        Code.UNAVAILABLE,
        failed instanceof KeyService.KeyUnavailable ? TierTask.KEY_FAILED : TierTask.BUCKET_FAILED,
        String.valueOf(failed.getMessage()));
  }

  private void submit(TierTask task, Work work) {
    boolean transfer =
        task instanceof UploadImage
            || task instanceof VerifyImage
            || task instanceof RecallImage
            || task instanceof ChunkRequest.StripeTask;
    boolean accepted =
        (transfer ? transfers : others)
            .submit(() -> {
              try {
                work.run();
              } catch (LocalReplicas.Unusable unusable) {
                finish(task, unusable.refusal());
              } catch (ImageDamaged damaged) {
                LOG.warn("{}", damaged.getMessage());
                finish(task, new Refused(Code.CORRUPT, 0, String.valueOf(damaged.getMessage())));
              } catch (IOException failed) {
                finish(task, refusal(failed));
              }
            });
    if (!accepted) {
      finish(task, TOO_MANY_TASKS);
    }
  }

  private void finish(TierTask task, ChunkReply result) {
    loop.execute(() -> {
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
    switch (task) {
      case UploadImage upload -> {
        BucketClient.Content image =
            encoder.encodeObject(upload.id(), upload.sealedAt(), upload.encoding());
        uploads.record(new TierUpload(task.tier(), upload.id().attempt()));
        buckets.putIfAbsent(task.tier(), ImageFormat.key(cluster, upload.id()), image);
        result = new Images(List.of(new StoredImage(upload.id(), image.length())), "", "");
      }
      case VerifyImage verify -> result = verify(verify.image());
      case ChunkRequest.DescribeImage describe ->
          result =
              new ChunkReply.Encoding(
                  ImageIndex.describe(describe.image(), sourceOf(describe.image()), keyring));
      case ListImages list -> result = bucketTasks.list(list);
      case DeleteImages delete -> result = bucketTasks.delete(delete);
      case ChunkRequest.RecordLocation moved -> uploads.record(moved.location());
      case ChunkRequest.InspectBucket _ -> result = inspect(task.tier());
      default -> bucketTasks.probe(task.tier());
    }
    finish(task, result);
  }

  private ChunkReply inspect(Tier tier) throws IOException {
    try {
      return new ChunkReply.Texts(buckets.inspect(tier), List.of());
    } catch (BucketClient.Expiring expiring) {
      return new Refused(
          Code.UNAVAILABLE, TierTask.BUCKET_EXPIRES, String.valueOf(expiring.getMessage()));
    }
  }

  private ChunkReply verify(ImageLocation image) throws IOException {
    try {
      open(image).verify();
      return new ChunkReply.Done();
    } catch (BucketClient.ObjectRefused refused) {
      return new Refused(
          Code.UNAVAILABLE, TierTask.OBJECT_REFUSED, BucketTasks.describe(image.id(), refused));
    }
  }

  private ImageReader open(ImageLocation image) throws IOException {
    return ImageReader.uncached(image, sourceOf(image), buckets::throttle, keyring);
  }

  private ImageReader.Source sourceOf(ImageLocation image) {
    String key = ImageFormat.key(cluster, image.id());
    return image.tier().isCode()
        ? new StripeReader(image, fragments)
        : (offset, length) -> buckets.get(image.tier(), key, offset, length);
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
    keyProbes.close();
  }
}
