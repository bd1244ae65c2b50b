package io.oncefs.master.security;

import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.ChunkToken;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.protocol.security.Grant;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.TokenKey;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Works out what goes with a reply: chunk tokens for a user, and their keys for a chunkserver. */
final class GrantIssuer {
  /** A new key signs only after the heartbeats have brought it to the chunkservers. */
  private static final long KEY_DISTRIBUTION_MILLIS = 5_000;

  private final TableViews views;
  private final Clock clock;
  private final long lifetimeMillis;

  GrantIssuer(TableViews views, Clock clock, Duration lifetime) {
    this.views = views;
    this.clock = clock;
    this.lifetimeMillis = lifetime.toMillis();
  }

  MasterReply attach(
      CallContext caller, MasterRequest request, MasterReply reply, @Nullable FileHandle handle) {
    User user = caller.user();
    List<Slice> tokens = List.of();
    List<TokenKey> keys = List.of();
    if (user != null) {
      List<ChunkInfo> chunks = ChunkInfo.allIn(reply);
      if (!chunks.isEmpty()) {
        tokens = views.read(rows -> sign(rows, user, fileOf(rows, request, reply), chunks));
      }
    } else if (caller.method() == CallContext.Method.CERTIFICATE
        && reply instanceof MasterReply.HeartbeatAnswer) {
      keys = views.read(TokenTables::keys);
    } else {
      return reply;
    }
    return new MasterReply.Granted(
        reply, new Grant(caller.principal(), tokens, lifetimeMillis, keys, handle));
  }

  private static FileId fileOf(RowSource rows, MasterRequest request, MasterReply reply) {
    if (reply instanceof MasterReply.Claimed claimed) {
      return fileOf(rows, request, claimed.reply());
    } else if (reply instanceof MasterReply.Status found) {
      return found.status().file();
    }
    return request instanceof MasterRequest.ListChunks list
        ? list.file()
        : fileOfWriters(rows, ChunkInfo.allIn(reply).get(0));
  }

  private static FileId fileOfWriters(RowSource rows, ChunkInfo chunk) {
    ChunkIndex index = new ChunkIndex(rows);
    ChunkRow row =
        chunk.isOpen() || chunk.end() > chunk.start()
            ? null
            : index.row(chunk.description().chunk());
    return row == null ? chunk.description().file() : index.fileOfWriters(row);
  }

  private List<Slice> sign(RowSource rows, User user, FileId file, List<ChunkInfo> chunks) {
    long now = clock.wallMillis();
    TokenKey key = null;
    for (TokenKey each : TokenTables.keys(rows)) {
      if (key == null || each.id() + KEY_DISTRIBUTION_MILLIS <= now) {
        key = each;
      }
    }
    AccessCheck check = new AccessCheck(rows, user);
    Permission permission = check.reach(file);
    if (key == null || permission == null || check.refusal() != null) {
      return List.of();
    }
    int read = permission.allows(user, Permission.READ) ? ChunkToken.READ : 0;
    int write = permission.allows(user, Permission.WRITE) ? ChunkToken.WRITE : 0;
    int owner = permission.isOwnedBy(user) ? ChunkToken.OWNER : 0;
    int admin = user.superuser() ? ChunkToken.ADMIN : 0;
    FileRow row = check.index().tree().existing(file);
    List<Slice> tokens = new ArrayList<>();
    for (ChunkInfo chunk : chunks) {
      // A file that only borrows a chunk has no say over the chunk's writers.
      int rights =
          fileOfWriters(rows, chunk).equals(file) || isInherited(row, chunk)
              ? read | write | owner | admin
              : read;
      ChunkToken token =
          new ChunkToken(
              key.id(),
              chunk.description().chunk(),
              file,
              now + lifetimeMillis,
              rights,
              Objects.requireNonNullElse(chunk.sealedAt(), Position.ZERO),
              user.name());
      tokens.add(token.sign(key.secret()));
    }
    return List.copyOf(tokens);
  }

  /** Whether a sealed chunk has the writers that a reinstated file continues. */
  private static boolean isInherited(FileRow file, ChunkInfo chunk) {
    return chunk.isInheritedUpTo(file.edits().reinstatedLength())
        || (file.edits().reinstatedLength() != FileLayout.NOT_REINSTATED
            && chunk.description().chunk().equals(file.lastChunk()));
  }
}
