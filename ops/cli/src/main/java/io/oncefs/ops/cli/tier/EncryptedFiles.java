package io.oncefs.ops.cli.tier;

import io.oncefs.client.core.Failure;
import io.oncefs.common.ChunkId;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the files, also in snapshots, that have a chunk whose image a key encrypts. */
final class EncryptedFiles {
  /** Each takes a request timeout, and so many suggest that the masters are down. */
  private static final int UNSEARCHED_MAX = 10;

  private final ChunkInspector masters;
  private final String key;
  private final Set<String> paths = new LinkedHashSet<>();
  private final Set<ChunkId> chunks = new HashSet<>();
  private final List<String> unsearched = new ArrayList<>();

  EncryptedFiles(ChunkInspector masters, String key) {
    this.masters = masters;
    this.key = key;
  }

  /** Looks at every file of a tree. */
  void search(FileStatus entry) throws ChunkInspector.Failed, InterruptedException {
    try {
      if (entry.directory()) {
        masters.forEachEntry(entry.path(), this::search);
      } else if (entry.sealedLength() > entry.firstOffset()) {
        masters.forEachChunk(entry.file(), chunk -> note(entry.path(), chunk));
      }
    } catch (ChunkInspector.Failed failed) {
      if (failed.failure().kind() == Failure.Kind.UNAVAILABLE
          && unsearched.size() < UNSEARCHED_MAX) {
        unsearched.add(entry.path());
      } else if (failed.failure().kind() != Failure.Kind.NOT_FOUND) {
        throw failed;
      }
    }
  }

  private void note(String path, ChunkInfo chunk) {
    ChunkInfo.Image image = chunk.image();
    if (image != null && image.encoding().keyName().equals(key)) {
      paths.add(path);
      chunks.add(chunk.description().chunk());
    }
  }

  List<String> paths() {
    return List.copyOf(paths);
  }

  /** Returns the number of the key's chunks in those files. */
  int chunks() {
    return chunks.size();
  }

  /** Returns the paths that are unavailable, such as an incomplete snapshot or copy of a mirror. */
  List<String> unsearched() {
    return List.copyOf(unsearched);
  }
}
