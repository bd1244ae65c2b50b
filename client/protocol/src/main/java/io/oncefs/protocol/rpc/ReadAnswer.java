package io.oncefs.protocol.rpc;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.FileRun;
import java.util.function.Consumer;

/** Hears the one answer to a read, in one of two forms. */
public interface ReadAnswer extends Consumer<ChunkReply> {
  /**
   * The bytes of this reply, which has none itself, lie in a file.
   *
   * @param bytes closed by whoever hears it
   */
  void accept(ReadBytes reply, FileRun bytes);
}
