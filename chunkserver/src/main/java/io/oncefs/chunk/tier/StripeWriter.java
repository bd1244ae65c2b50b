package io.oncefs.chunk.tier;

import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.StoreFragment;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.tier.ErasureCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Cuts an image into fragments and computes their parity, one cell of each fragment at a time. */
final class StripeWriter {
  private final BucketClient.Content content;
  private final ImageLocation image;
  private final List<Position> positions;

  /**
   * @param plan names the store of each fragment
   */
  StripeWriter(BucketClient.Content content, ImageLocation plan) {
    this.content = content;
    this.image =
        new ImageLocation(
            plan.tier(),
            plan.id(),
            plan.sealedAt(),
            content.length(),
            plan.fragments(),
            plan.encoding());
    this.positions = new ArrayList<>(Collections.nCopies(plan.fragments().size(), Position.ZERO));
  }

  boolean isComplete() {
    return positions.get(0).length() == image.fragment(0).length();
  }

  ReplicaLocation holder(int index) {
    return image.fragments().get(index).replicas().get(0);
  }

  /** Returns the next request for the holder of each fragment, by index. */
  List<StoreFragment> next() throws IOException {
    ErasureCode code = image.code();
    Fragment first = image.fragment(0);
    long offset = positions.get(0).length();
    int length = first.cellBytesAt(offset);
    SortedMap<Integer, Slice> data = new TreeMap<>();
    for (int index = 0; index < code.data(); index++) {
      data.put(index, content.readPadded(index * first.length() + offset, length));
    }
    List<Slice> cells = new ArrayList<>(data.values());
    cells.addAll(
        ReedSolomon.compute(
            code, data, IntStream.range(code.data(), code.fragments()).boxed().toList()));
    List<StoreFragment> requests = new ArrayList<>();
    for (int index = 0; index < cells.size(); index++) {
      Fragment fragment = image.fragment(index);
      ChunkReply.Batches frame =
          fragment.frame(positions.get(index), cells.get(index), holder(index));
      positions.set(index, frame.end());
      requests.add(new StoreFragment(fragment.id(), frame, offset + length == first.length()));
    }
    return requests;
  }

  /** Returns the location of the complete stripe. */
  ImageLocation location() {
    return image.withFragments(
        IntStream.range(0, positions.size())
            .mapToObj(index -> new FragmentLocation(positions.get(index), List.of(holder(index))))
            .toList());
  }
}
