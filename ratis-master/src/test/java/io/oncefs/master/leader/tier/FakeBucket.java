package io.oncefs.master.leader.tier;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Images;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.StoredImage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.TierTask;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Answers the tasks in a tier as the chunkservers would, for a bucket that holds only the names of
 * its objects.
 */
final class FakeBucket {
  private static final long BYTES = 1_000;

  final NavigableSet<ImageId> objects = new TreeSet<>(Comparator.comparing(ImageId::name));

  /** The objects that can be neither read nor deleted. */
  final Set<ImageId> refused = new HashSet<>();

  /** The tasks that have changed the bucket. */
  final List<TierTask> changes = new ArrayList<>();

  final Map<ImageId, ImageEncoding> encodings = new HashMap<>();

  boolean losesUploads;
  boolean down;

  ChunkReply run(TierTask task) {
    if (down) {
      return new Refused(Refused.Code.UNAVAILABLE, TierTask.BUCKET_FAILED, "it is down");
    } else if (task instanceof ChunkRequest.ListImages list) {
      List<ImageId> page =
          objects.stream()
              .filter(each -> each.name().compareTo(list.startAfter()) > 0)
              .limit(list.max())
              .toList();
      return page.isEmpty()
          ? new Images(List.of(), "", "")
          : images(page, page.get(page.size() - 1).name(), refused.contains(page.get(0)));
    } else if (task instanceof ChunkRequest.VerifyImage verify) {
      ImageId id = verify.image().id();
      return refused.contains(id)
          ? new Refused(
              Refused.Code.UNAVAILABLE, TierTask.OBJECT_REFUSED, id.name() + " is archived")
          : objects.contains(id)
              ? new ChunkReply.Done()
              : new Refused(Refused.Code.CORRUPT, 0, id.name() + " is missing");
    } else if (task instanceof ChunkRequest.DescribeImage describe) {
      ImageEncoding encoding = encodings.get(describe.image().id());
      return encoding == null
          ? new Refused(Refused.Code.CORRUPT, 0, "it is not an image")
          : new ChunkReply.Encoding(encoding);
    } else if (task instanceof ChunkRequest.InspectBucket) {
      return new ChunkReply.Texts(List.of(), List.of());
    }
    return change(task);
  }

  private ChunkReply change(TierTask task) {
    changes.add(task);
    if (task instanceof ChunkRequest.UploadImage upload) {
      if (!losesUploads) {
        objects.add(upload.id());
        encodings.put(upload.id(), upload.encoding());
      }
      return images(List.of(upload.id()), "", false);
    } else if (task instanceof ChunkRequest.DeleteImages delete) {
      List<ImageId> deleted =
          delete.ids().stream().filter(each -> !refused.contains(each)).toList();
      deleted.forEach(objects::remove);
      return deleted.equals(delete.ids()) ? new ChunkReply.Done() : images(deleted, "", true);
    }
    return new ChunkReply.Done();
  }

  private static Images images(List<ImageId> ids, String next, boolean refusal) {
    return new Images(
        ids.stream().map(each -> new StoredImage(each, BYTES)).toList(),
        next,
        refusal ? "refused" : "");
  }
}
