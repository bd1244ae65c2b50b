package io.oncefs.protocol.rpc;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.FileRun;
import java.util.function.Consumer;

/** Receives the single reply to a read, with its bytes either in memory or in a file. */
public interface ReadAnswer extends Consumer<ChunkReply> {
  /**
   * Receives a reply whose bytes are in a file. The reply itself has none.
   *
   * @param bytes must be closed by the receiver
   */
  void accept(ReadBytes reply, FileRun bytes);
}
