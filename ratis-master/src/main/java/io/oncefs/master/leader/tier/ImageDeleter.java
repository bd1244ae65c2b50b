package io.oncefs.master.leader.tier;

import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.ImageStep;
import io.oncefs.master.model.ImageStep.Kind;
import io.oncefs.master.model.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.DeleteImages;
import io.oncefs.protocol.ImageId;
import io.oncefs.protocol.Tier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Deletes the objects that the tables list as garbage, one batch for each tier at a time. */
final class ImageDeleter {
  private static final int BATCH = 100;

  private final TierContext context;
  private final Set<String> busy = new HashSet<>();

  ImageDeleter(TierContext context) {
    this.context = context;
  }

  void tick(Tier tier) {
    String name = tier.name();
    List<ImageId> garbage =
        busy.contains(name)
            ? List.of()
            : context.read(rows -> new TierIndex(rows).garbage(name, BATCH));
    List<ServerRow> live = garbage.isEmpty() ? List.of() : context.liveServers();
    if (live.isEmpty() || !context.health(name).tryStart(DeleteImages.class, context.nanos())) {
      return;
    }
    busy.add(name);
    context.run(
        live.get(0),
        new DeleteImages(tier, garbage),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            context.propose(
                garbage.stream().map(each -> ImageStep.of(Kind.DELETED, name, each)).toList(),
                applied -> busy.remove(name));
          } else {
            busy.remove(name);
          }
        });
  }
}
