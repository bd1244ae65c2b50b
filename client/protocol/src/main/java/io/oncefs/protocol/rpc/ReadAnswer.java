package io.oncefs.protocol.rpc;

import io.oncefs.common.InvariantBroken;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.FileRun;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Receives the single reply to a read, with its bytes either in memory or in a file. */
public interface ReadAnswer extends Consumer<ChunkReply> {
  /**
   * Receives a reply whose bytes are in a file. The reply itself has none.
   *
   * @param bytes must be closed by the receiver
   */
  void accept(ReadBytes reply, FileRun bytes);

  /** Creates a receiver from two callbacks. */
  static ReadAnswer of(Consumer<ChunkReply> inMemory, BiConsumer<ReadBytes, FileRun> inFile) {
    return new ReadAnswer() {
      @Override
      public void accept(ChunkReply reply) {
        inMemory.accept(reply);
      }

      @Override
      public void accept(ReadBytes reply, FileRun bytes) {
        inFile.accept(reply, bytes);
      }
    };
  }

  /** Returns the answer to a read that is never answered from a file. */
  static ReadAnswer inMemory(Consumer<ChunkReply> answer) {
    return of(
        answer,
        (reply, bytes) -> {
          throw new InvariantBroken("this read cannot be answered from a file");
        });
  }
}
