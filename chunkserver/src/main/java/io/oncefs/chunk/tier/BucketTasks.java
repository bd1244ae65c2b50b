package io.oncefs.chunk.tier;

import io.oncefs.chunk.tier.BucketClient.ObjectRefused;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Images;
import io.oncefs.protocol.ChunkReply.StoredImage;
import io.oncefs.protocol.ChunkRequest.DeleteImages;
import io.oncefs.protocol.ChunkRequest.ListImages;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Lists, deletes and probes in a bucket, on the threads of {@link TierTasks}. */
final class BucketTasks {
  private final ClusterId cluster;
  private final StoreId self;
  private final BucketClient buckets;

  BucketTasks(ClusterId cluster, StoreId self, BucketClient buckets) {
    this.cluster = cluster;
    this.self = self;
    this.buckets = buckets;
  }

  /** Also reads the first object, because a bucket may refuse only downloads. */
  Images list(ListImages request) throws IOException {
    String directory = ImageFormat.directory(cluster);
    List<StoredImage> images = new ArrayList<>();
    String last = "";
    String after = request.startAfter().isEmpty() ? "" : directory + request.startAfter();
    for (BucketClient.Entry each : buckets.list(request.tier(), directory, after, request.max())) {
      last = each.key().substring(directory.length());
      ImageId id = ImageId.parse(last);
      if (id != null) {
        images.add(new StoredImage(id, each.bytes()));
      }
    }
    try {
      if (!images.isEmpty()) {
        buckets.get(request.tier(), ImageFormat.key(cluster, images.get(0).id()), 0, 1);
      }
    } catch (ObjectRefused refused) {
      return new Images(images, last, describe(images.get(0).id(), refused));
    }
    return new Images(images, last, "");
  }

  ChunkReply delete(DeleteImages request) throws IOException {
    List<StoredImage> deleted = new ArrayList<>();
    String refusal = "";
    for (ImageId each : request.ids()) {
      try {
        buckets.delete(request.tier(), ImageFormat.key(cluster, each));
        deleted.add(new StoredImage(each, 0));
      } catch (ObjectRefused refused) {
        if (!request.partial()) {
          throw refused;
        }
        refusal = describe(each, refused);
      }
    }
    return refusal.isEmpty() ? new ChunkReply.Done() : new Images(deleted, "", refusal);
  }

  static String describe(ImageId id, ObjectRefused refused) {
    return "the object " + id.name() + " of " + id.chunk() + " is refused: " + refused.getMessage();
  }

  /** Makes each kind of call that the tier needs. */
  void probe(Tier tier) throws IOException {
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
}
