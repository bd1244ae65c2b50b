package io.oncefs.ops.gateway.stream;

import io.oncefs.client.FileRevisions;

/** Gives offsets to the positions in a file, as the file was at one instant. */
record OffsetSpace(long file, long truncations, FileRevisions revisions) {
  StreamOffset at(long position) {
    return new StreamOffset(file, truncations, position, revisions.at(position));
  }
}
