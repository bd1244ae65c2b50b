package io.oncefs.wire;

import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.SecurityChange;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.ChunkToken;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.protocol.security.Grant;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.TokenKey;
import java.util.List;

/** Samples of the messages about permissions and tokens. */
final class SampleSecurityMessages {
  private static final RequestId ID = SampleValues.REQUEST;
  private static final Slice SECRET = Slice.of(new byte[TokenKey.SECRET_BYTES]);
  private static final String TOKEN = "0123456789abcdef";

  private SampleSecurityMessages() {}

  static List<MasterRequest> requests() {
    return List.of(
        new FileChange.SetPermission(ID, "/f", "alice", "", FileChange.SetPermission.SAME_MODE),
        new SecurityChange.IssueToken(ID, SECRET, "alice", List.of("dev"), true, 1, 2),
        new SecurityChange.RenewToken(ID, TOKEN),
        new SecurityChange.RevokeToken(ID, TOKEN),
        new SecurityChange.RotateKey(ID, SECRET),
        new MasterRequest.GetPermission("/f"),
        new MasterRequest.GetPermission("/f", "/copy"),
        new MasterRequest.ListTokens(TOKEN, 5),
        new MasterRequest.WhoAmI());
  }

  static List<MasterReply> replies() {
    Slice chunkToken =
        new ChunkToken(1, SampleValues.CHUNK, SampleValues.FILE, 2, 3, SampleValues.POSITION, "bob")
            .sign(SECRET);
    return List.of(
        new MasterReply.Permissions(new Permission("alice", "dev", Permission.MODE_MAX)),
        new MasterReply.Tokens(
            List.of(new BearerToken(TOKEN, "bob", List.of("a"), true, 1, 2, 3, "admin"))),
        new MasterReply.Caller("alice", "client", List.of("dev"), "token", 4, "left out a group"),
        new MasterReply.Granted(
            new MasterReply.Noted(), new Grant("bob", List.of(), 4, List.of(), null)),
        new MasterReply.Granted(
            new MasterReply.Noted(),
            new Grant(
                "bob",
                List.of(chunkToken),
                4,
                List.of(new TokenKey(5, SECRET)),
                FileHandle.of(new FileId(6), "/f", "bob", new TokenKey(5, SECRET)))),
        new MasterReply.Failed(MasterReply.Failed.Code.PERMISSION_DENIED, "no"));
  }
}
