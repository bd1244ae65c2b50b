package io.oncefs.master.service;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.PushedPart;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.security.User;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks where the bytes of one part of a round are: on the leader, or pushed to a chunkserver. */
final class RoundPart {
  private final SmallPart part;
  private final String user;
  private final int roundBytesMax;

  /** The server that has the pushed bytes. It is null if they are inline, or were lost. */
  private @Nullable Destination holder;

  private RoundPart(SmallPart part, String user, int roundBytesMax, @Nullable Destination holder) {
    this.part = part;
    this.user = user;
    this.roundBytesMax = roundBytesMax;
    this.holder = holder;
  }

  /** Returns null if the part is too large for its target, or was not pushed for that file. */
  static @Nullable RoundPart of(RowSource rows, @Nullable User user, SmallPart part) {
    FileRow target = new FileTree(rows).row(part.target());
    int bytesMax = TransactionBatch.bytesMax(target == null ? 0 : target.options().chunkBytes());
    String name = user == null ? "" : user.name();
    PushedPart pushed = part.pushed();
    if (pushed == null) {
      return new RoundPart(part, name, bytesMax, null);
    }
    ChunkRow chunk = new ChunkIndex(rows).row(pushed.chunk());
    ServerRow server = new Registry(rows).row(pushed.store());
    return pushed.length() <= bytesMax
            && chunk != null
            && chunk.file().equals(part.target())
            && server != null
        ? new RoundPart(part, name, bytesMax, new Destination(pushed.store(), server.address()))
        : null;
  }

  FileId target() {
    return part.target();
  }

  int length() {
    return part.length();
  }

  /** Returns the bytes that came with the request, which are none if the part was pushed. */
  Slice inline() {
    return part.bytes();
  }

  /** Returns how many bytes one round may append to the target. */
  int roundBytesMax() {
    return roundBytesMax;
  }

  @Nullable PushedPart pushed() {
    return part.pushed();
  }

  boolean isLost() {
    return part.pushed() != null && holder == null;
  }

  /** Returns how a prepare names the part after this many inline bytes; null if it is inline. */
  PrepareParts.@Nullable Insertion insertionAt(int offset) {
    PushedPart pushed = part.pushed();
    return pushed == null ? null : new PrepareParts.Insertion(offset, user, pushed);
  }

  /**
   * Reserves the pushed bytes on a primary. If that fails, they are lost.
   *
   * @param primary null to discard them
   */
  void claim(Round.Context context, @Nullable Destination primary, Runnable done) {
    PushedPart pushed = part.pushed();
    if (pushed == null || holder == null) {
      done.run();
      return;
    }
    Consumer<Boolean> ended =
        claimed ->
            context
                .loop()
                .execute(() -> {
                  holder = claimed ? primary : null;
                  done.run();
                });
    context
        .calls()
        .call(
            holder,
            new ChunkRequest.ClaimPart(user, pushed, primary),
            context.timeoutNanos(length()),
            CallListener.of(
                reply -> ended.accept(reply instanceof ChunkReply.Done),
                (cause, detail) -> ended.accept(false)));
  }
}
