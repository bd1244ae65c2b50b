package io.oncefs.chunk.tier;

import io.oncefs.chunk.maintenance.FragmentRebuilder;
import io.oncefs.chunk.maintenance.LeaderClient;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decodes the frames of lost fragments for the copies that the masters have ordered. Thread-safe.
 */
public final class StripeRebuilder implements FragmentRebuilder {
  private static final int THREADS = 4;
  private static final int QUEUED_MAX = 256;

  private final ImageLocator locator;
  private final FragmentReads reads;
  private final Workers workers;

  public StripeRebuilder(Host host, EventLoop loop, LeaderClient leader, FragmentReads reads) {
    this.locator = new ImageLocator(host.clock(), loop, leader);
    this.reads = reads;
    this.workers = new Workers(host, "fragment-rebuilder", THREADS, QUEUED_MAX);
  }

  @Override
  public void next(
      Fragment fragment, Position at, ReplicaLocation holder, Consumer<ChunkReply> answer) {
    ChunkId chunk = fragment.image().chunk();
    if (at.lsn() == 0) {
      locator.forget(chunk);
    }
    locator.locate(
        chunk,
        image -> {
          if (image == null || !image.tier().isCode() || !image.id().equals(fragment.image())) {
            refuse(chunk, "the masters have not named the stripe of " + fragment.id(), answer);
          } else if (!workers.submit(() -> decode(image, fragment.index(), at, holder, answer))) {
            refuse(chunk, "this server rebuilds too many fragments", answer);
          }
        });
  }

  private void decode(
      ImageLocation image,
      int index,
      Position at,
      ReplicaLocation holder,
      Consumer<ChunkReply> answer) {
    // The fragment's own replicas have failed already.
    List<FragmentLocation> others = new ArrayList<>(image.fragments());
    others.set(index, new FragmentLocation(others.get(index).sealedAt(), List.of()));
    try {
      answer.accept(
          new StripeReader(image.withFragments(others), reads).rebuild(index, at, holder));
    } catch (IOException failed) {
      refuse(image.id().chunk(), String.valueOf(failed.getMessage()), answer);
    }
  }

  private void refuse(ChunkId chunk, String problem, Consumer<ChunkReply> answer) {
    locator.forget(chunk);
    answer.accept(new Refused(Refused.Code.UNAVAILABLE, 0, problem));
  }

  public void close() {
    workers.close();
  }
}
