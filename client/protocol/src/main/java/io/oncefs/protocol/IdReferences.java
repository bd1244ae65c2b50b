package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the files and chunks that a request names by id. Such a request needs file handles. */
public final class IdReferences {
  private IdReferences() {}

  /** Returns the files that the request names by id. */
  public static List<FileId> files(MasterRequest request) {
    if (request instanceof MasterRequest.Witnessed read) {
      return files(read.query());
    } else if (request instanceof MasterRequest.StatFile stat) {
      return List.of(stat.file());
    } else if (request instanceof MasterRequest.ListChunks list) {
      return List.of(list.file());
    } else if (request instanceof MasterRequest.GetProperties get && get.file() != null) {
      return List.of(get.file());
    } else if (request instanceof MasterRequest.OpenTail open) {
      return List.of(open.file());
    } else if (request instanceof TransactionChange.AddTransactionParts add) {
      return add.parts().stream().map(TransactionChange.NewPart::target).distinct().toList();
    } else if (request instanceof TransactionChange.CommitSmallTransaction commit) {
      return commit.parts().stream().map(TransactionChange.SmallPart::target).distinct().toList();
    }
    return List.of();
  }

  /** Returns the chunk that the request describes or seals; null for other requests. */
  public static @Nullable ChunkId chunk(MasterRequest request) {
    if (request instanceof MasterRequest.Witnessed read) {
      return chunk(read.query());
    } else if (request instanceof MasterRequest.DescribeChunk describe) {
      return describe.chunk();
    }
    return request instanceof MasterRequest.SealChunk seal ? seal.chunk() : null;
  }
}
