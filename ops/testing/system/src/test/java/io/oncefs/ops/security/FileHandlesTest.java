package io.oncefs.ops.security;

import static io.oncefs.ops.security.SecureCluster.mode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.client.ReadChannel;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.protocol.security.TokenKey;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcMasterCalls;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ids lead only to files that the user has found, and open streams do not notice that. */
@Tag("long")
class FileHandlesTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final int CHUNK_BYTES = 64 << 10;
  private static OnceFs alice;
  private static OnceFs bob;

  @BeforeAll
  static void connect() throws IOException {
    alice = CLUSTER.user("alice");
    bob = CLUSTER.user("bob");
    CLUSTER.give("/hidden", "alice", mode("711"));
    CLUSTER.give("/open", "alice", mode("755"));
  }

  private static long shared(String path) throws IOException {
    alice.create(path, new FileSettings(0, 0, CHUNK_BYTES));
    alice.chmod(path, mode("666"));
    SecureCluster.write(alice, path, "text");
    return alice.stat(path).id();
  }

  /** Sends a request as bob, with these handles. */
  private static Object ask(MasterRequest request, FileHandle... handles) throws Exception {
    Network network = CLUSTER.network(SecureCluster.credentials(CLUSTER.pki.user("bob")));
    try (GrpcMasterCalls calls =
        new GrpcMasterCalls(network, (sent, granted) -> {}, sent -> List.of(handles))) {
      return CLUSTER.ask(calls, request);
    }
  }

  private static void assertRefused(Object reply) {
    assertTrue(reply.toString().contains("to use it by its id"), reply.toString());
  }

  @ParameterizedTest
  @CsvSource({"/hidden/unknown, false", "/open/deleted, true"})
  void noRequestByIdReachesAFileThatTheUserCannotFind(String path, boolean deleted)
      throws Exception {
    FileId file = new FileId(shared(path));
    ChunkId chunk =
        CLUSTER.tail(SecureCluster.credentials(CLUSTER.adminDirectory()), path).chunk().chunk();
    if (deleted) {
      alice.delete(path, false);
    }
    MasterRequest.Query list = new MasterRequest.ListChunks(file, 0, 1, true);

    assertRefused(ask(list));
    assertRefused(ask(new MasterRequest.GetProperties("/open", file)));
    assertRefused(ask(new MasterRequest.Witnessed(list)));
    assertRefused(ask(new MasterRequest.DescribeChunk(chunk)));
    assertRefused(ask(new MasterRequest.OpenTail(file, null, null, "")));
    assertRefused(
        ask(new MasterRequest.SealChunk(chunk, MasterRequest.SealReason.REQUESTED, null, true)));
    assertRefused(
        ask(
            new TransactionChange.AddTransactionParts(
                new RequestId(new Id128(1, 1), file.value()),
                1,
                List.of(new TransactionChange.NewPart(file, CHUNK_BYTES)))));
    TokenKey other = new TokenKey(1, Slice.of(new byte[TokenKey.SECRET_BYTES]));
    assertRefused(ask(list, FileHandle.of(file, "/hidden/guess", "bob", other)));
  }

  /** The HTTP routes of files and {@code chunk ls} rely on this. */
  @Test
  void aLookupByPathAlsoCountsForACallerThatPresentsNoHandle() throws Exception {
    FileId file = new FileId(shared("/hidden/named"));
    MasterRequest list = new MasterRequest.ListChunks(file, 0, 1, true);
    assertRefused(ask(list));

    ask(new MasterRequest.Stat("/hidden/named"));
    assertInstanceOf(MasterReply.Chunks.class, ask(list));
  }

  @Test
  void streamsSurviveARenameADeletionNewKeysAndARestartOfTheMaster() throws Exception {
    long stays = shared("/hidden/stays");
    long listed = shared("/hidden/sub/listed");
    shared("/hidden/log");
    shared("/open/doomed");
    bob.stat("/hidden/stays");
    bob.list("/hidden/sub");
    try (Appender appender = bob.appender("/hidden/log").writer("@bob/job").open();
        ReadChannel renamed = bob.channel("/hidden/log");
        ReadChannel deleted = bob.channel("/open/doomed")) {
      appender.append(1, new byte[1]);
      alice.rename("/hidden/log", "/hidden/renamed");
      alice.delete("/open/doomed", false);
      restartMaster();

      for (int sequence = 2; sequence <= 5; sequence++) {
        appender.append(sequence, new byte[CHUNK_BYTES]);
      }
      assertEquals(5 + 4 * CHUNK_BYTES, renamed.size());
      assertEquals("text", new String(deleted.stream(0).readAllBytes(), UTF_8));
      assertEquals(4, bob.stat(listed).length());
    }

    for (int i = 0; i < TokenKey.RETAINED_KEYS; i++) {
      CLUSTER.admin.rotateTokenKey();
    }
    restartMaster();
    assertEquals("/hidden/stays", bob.stat(stays).path());
  }

  @Test
  void propertiesByIdFollowAFileIntoTheTrashIfTheUserMayReadIt() throws Exception {
    FileId file = new FileId(shared("/open/tree/first"));
    alice.setAttribute("/open/tree/first", "colour", new byte[1]);
    MasterRequest get = new MasterRequest.GetProperties("/open/tree/first", file);
    bob.stat("/open/tree/first");
    alice.rename("/open/tree/first", "/open/tree/second");
    shared("/open/tree/first");
    assertProperties("/open/tree/second", file, ask(get));

    for (String closed : List.of("/open/tree", "/open/tree/second")) {
      alice.chmod(closed, mode("722"));
      String refusal = ask(get).toString();
      assertTrue(refusal.contains("PERMISSION_DENIED") && !refusal.contains("second"), refusal);
      alice.chmod(closed, mode("755"));
    }

    alice.delete("/open/tree", true);
    assertProperties("/open/tree/first", file, ask(get));
    alice.emptyTrash("/open/tree");
    assertTrue(ask(get).toString().contains("NOT_FOUND"));
  }

  private static void assertProperties(String path, FileId file, Object reply) {
    MasterReply.Properties found = assertInstanceOf(MasterReply.Properties.class, reply);
    assertEquals(path, found.status().path());
    assertEquals(file, found.status().file());
    assertEquals("colour", found.properties().attributes().get(0).name());
  }

  /** A new master knows only the handles that clients present. */
  private static void restartMaster() throws Exception {
    CLUSTER.servers.killMaster(0);
    CLUSTER.servers.startMaster(0);
    CLUSTER.servers.awaitReady();
  }
}
