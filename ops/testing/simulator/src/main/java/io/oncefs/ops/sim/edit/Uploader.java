package io.oncefs.ops.sim.edit;

import io.oncefs.common.Slice;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.file.FileOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts small files. Most go to paths of their own, so that the edited files live long enough. The
 * model checks the results in the log.
 */
final class Uploader extends EditActor {
  private static final FileOptions OPTIONS = new FileOptions(3, 2, FileSystemModel.CHUNK_BYTES);

  Uploader(EditWorkload workload, SimClient client) {
    super(workload, client);
  }

  @Override
  protected void act() {
    String path = random.nextInt(20) == 0 ? workload.anyPath() : FileSystemModel.ROOT + "/uploaded";
    if (random.nextInt(4) > 0) {
      put(path, random.nextInt(4) > 0, null);
    } else {
      withFile(
          path,
          (status, file) -> put(path, true, new Condition(status.file(), status.sealedLength())));
    }
  }

  private void put(String path, boolean overwrite, @Nullable Condition condition) {
    byte[] bytes = new byte[random.nextInt(10) == 0 ? 0 : random.nextInt(5_000)];
    random.nextBytes(bytes);
    Slice content = Slice.of(bytes);
    then(
        session()
            .change(
                id -> {
                  model.uploads.put(id, bytes);
                  return new PutFile(
                      id,
                      path,
                      OPTIONS,
                      false,
                      List.of(),
                      null,
                      overwrite,
                      condition,
                      content,
                      content.crc32c(),
                      0);
                },
                MasterReply.Status.class),
        reply -> {
          ModelFile file = model.of(reply.status());
          model.require(
              file != null && file.holds(0, 0, bytes), reply, "is not the file that was put");
          next();
        },
        failure -> next());
  }
}
