package io.oncefs.client.session;

import io.oncefs.client.session.context.ClientContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.file.FileStatus;
import org.jspecify.annotations.Nullable;

/**
 * The result of a reader's lookup of a path.
 *
 * @param contents null for a directory, or if the caller may not read the file
 * @param context that of the cluster which the client knew before the lookup
 * @param askedNanos a time before the lookup was sent
 */
public record FoundFile(
    FileStatus status,
    MasterReply.@Nullable Contents contents,
    ClientContext context,
    long askedNanos) {

  /** Returns the chunks, or null if there are none or they may be those of another cluster. */
  MasterReply.@Nullable Chunks chunksFor(ClientContext current) {
    return contents == null || !context.equals(current) ? null : contents.chunks();
  }
}
