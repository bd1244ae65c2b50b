package io.oncefs.ops.cli.chunk;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the files whose chunks are on no chunkserver and in no tier. It reads no data. */
public final class FreedChunks {
  private FreedChunks() {}

  /**
   * A file that lacks chunks.
   *
   * @param offset where the first of them begins
   * @param bytes the size of all of them
   */
  public record DamagedFile(String path, long offset, long bytes) {}

  /**
   * Looks up every sealed chunk of every file. A chunk whose server does not answer does not count.
   */
  public static List<DamagedFile> find(ClusterOptions cluster)
      throws CommandFailure, InterruptedException {
    try (ChunkInspector inspector = cluster.replicaInspector()) {
      TreeCheck check =
          new TreeCheck(
              inspector,
              false,
              new ReplicaChecks(
                  (replica, verify) ->
                      inspector
                          .callAsync(replica, new ChunkRequest.Inspect(verify.chunk()))
                          .thenApply(FreedChunks::presence),
                  (reader, chunk) ->
                      inspector.describeImage(reader, chunk).thenApply(FreedChunks::presence),
                  inspector::locateImage));
      check.run("/");
      Map<String, DamagedFile> files = new TreeMap<>();
      for (CheckedChunk each : check.findings().lost()) {
        ChunkInfo extent = each.chunk();
        files.merge(
            each.file().path(),
            new DamagedFile(each.file().path(), extent.start(), extent.end() - extent.start()),
            (first, next) ->
                new DamagedFile(first.path(), first.offset(), first.bytes() + next.bytes()));
      }
      return files.values().stream().filter(each -> each.bytes() > 0).toList();
    } catch (ChunkInspector.Failed failed) {
      throw InspectionErrors.failed(failed);
    }
  }

  /** Turns a reply into that of a verification. */
  private static ChunkReply presence(ChunkReply reply) {
    if (reply instanceof ChunkReply.Inspected replica && replica.description() == null) {
      return new ChunkReply.Refused(ChunkReply.Refused.Code.NOT_HERE, 0, "it is not there");
    }
    return reply instanceof ChunkReply.Refused ? reply : new ChunkReply.Done();
  }
}
