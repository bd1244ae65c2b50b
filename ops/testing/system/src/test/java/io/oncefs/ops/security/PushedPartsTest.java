package io.oncefs.ops.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.OnceFs;
import io.oncefs.client.PermissionDenied;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.ops.security.SecureCluster.Tail;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.PushedPart;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.wire.client.GrpcChunkCalls;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests who may use a pushed part, and what becomes of one that is never committed. */
@Tag("long")
class PushedPartsTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final Slice BYTES = Slice.of(new byte[300 << 10]);
  private static final AtomicLong NUMBERS = new AtomicLong();
  private static OnceFs alice;
  private static OnceFs bob;

  @BeforeAll
  static void prepare() throws Exception {
    CLUSTER.give("/d", "alice", SecureCluster.mode("755"));
    alice = CLUSTER.user("alice");
    bob = CLUSTER.user("bob");
  }

  private static void create(String mode, String... paths) throws IOException {
    for (String each : paths) {
      SecureCluster.write(alice, each, "x");
      alice.chmod(each, SecureCluster.mode(mode));
    }
  }

  private static Credentials of(String user) throws IOException {
    return SecureCluster.credentials(CLUSTER.pki.user(user));
  }

  private static PushedPart push(String user, String path, String owner, String expected)
      throws Exception {
    Tail tail = CLUSTER.tail(of(user), path);
    PushedPart part =
        new PushedPart(
            tail.chunk().chunk(),
            tail.chunk().primary().store(),
            NUMBERS.incrementAndGet(),
            BYTES.length(),
            BYTES.crc32c());
    try (GrpcChunkCalls calls =
        new GrpcChunkCalls(CLUSTER.network(of(user)), chunk -> tail.token())) {
      String reply =
          SecureCluster.ask(
                  calls,
                  tail.chunk().primary().destination(),
                  new ChunkRequest.PushPart(part, BYTES, owner))
              .toString();
      assertTrue(reply.contains(expected), reply);
    }
    return part;
  }

  private static RequestId newRequest() {
    return new RequestId(new Id128(9, 9), NUMBERS.incrementAndGet());
  }

  private static Object send(String user, MasterRequest.Change begin, BeginAndCommit.Part... parts)
      throws Exception {
    try (GrpcMasterCalls calls =
        new GrpcMasterCalls(CLUSTER.network(of(user)), (request, granted) -> {})) {
      return CLUSTER.ask(calls, new BeginAndCommit(begin, null, List.of(parts), null));
    }
  }

  private static boolean commits(String user, String path, PushedPart part) throws Exception {
    return BeginAndCommit.hasCommitted(
        assertInstanceOf(
            MasterReply.Transaction.class,
            send(
                user,
                new BeginTransaction(newRequest(), "", 0, 60_000),
                BeginAndCommit.Part.of("/d/cursor", null, Slice.of(new byte[1])),
                BeginAndCommit.Part.of(path, null, BYTES).pushedAs(part))));
  }

  private static long pushedBytes() {
    return CLUSTER.sum("chunkserver.pushed-bytes");
  }

  private void assertUnsealed(String path, long length) throws IOException {
    assertEquals(length, alice.append(path, new byte[1]).offset());
    assertEquals(1, CLUSTER.fs().stat(path).chunks());
  }

  @Test
  void aPartServesItsUserAndItsFileOnceAndAMissingOneSealsNothing() throws Exception {
    create("666", "/d/a", "/d/b", "/d/cursor");
    PushedPart part = push("alice", "/d/a", null, "Done");
    assertFalse(commits("bob", "/d/a", part));
    assertFalse(commits("alice", "/d/b", part));
    assertTrue(commits("alice", "/d/a", part));
    assertFalse(commits("alice", "/d/a", part));
    assertUnsealed("/d/a", 1 + BYTES.length());
    assertUnsealed("/d/b", 1);
    assertUnsealed("/d/cursor", 2);
  }

  @Test
  void thePartOfADeadClientBlocksNobodyAndExpires() throws Exception {
    create("666", "/d/dead");
    push("bob", "/d/dead", null, "Done");
    assertTrue(pushedBytes() >= BYTES.length());
    assertEquals(
        1, alice.transactions().append(Map.of("/d/dead", BYTES.array())).offset("/d/dead"));
    Awaitility.await()
        .atMost(Duration.ofSeconds(SecureCluster.WAIT_SECONDS))
        .until(() -> pushedBytes() == 0);
    assertUnsealed("/d/dead", 1 + BYTES.length());
  }

  @Test
  void permissionsAndTheOwnersOfNamesHold() throws Exception {
    create("644", "/d/hers");
    create("622", "/d/drop");
    push("bob", "/d/hers", null, "bob may not write");
    push("bob", "/d/drop", "alice", "only a server may forward");
    long id = alice.transactions().append("job", 1, Map.of("/d/drop", new byte[1])).id();
    assertEquals("job", alice.transactions().get(id).name());
    assertThrows(PermissionDenied.class, () -> bob.transactions().get(id));
    for (byte[] bytes : List.of(new byte[1], BYTES.array())) {
      assertThrows(
          PermissionDenied.class,
          () -> bob.transactions().append(Map.of("/d/drop", bytes, "/d/hers", bytes)));
      assertThrows(
          PermissionDenied.class,
          () -> bob.transactions().append("job", 2, Map.of("/d/drop", bytes)));
    }
    bob.transactions().append(Map.of("/d/drop", BYTES.array()));
    assertUnsealed("/d/hers", 1);
    assertUnsealed("/d/drop", 2 + BYTES.length());
    assertTrue(
        CLUSTER.audit.stream()
            .anyMatch(line -> line.matches("result=ok user=.bob.*BeginAndCommit.*/d/drop.*")));
    assertFalse(
        CLUSTER.audit.stream()
            .anyMatch(line -> line.matches("result=ok user=.bob.*BeginAndCommit.*/d/hers.*")));
  }

  @Test
  void onlyAnAdministratorCommitsAsAMirror() throws Exception {
    MirrorStep begin =
        new MirrorStep.Begin(List.of(), new MirrorStep.Progress(new FeedPosition(1, 1, 1), false));
    assertEquals(
        MasterReply.Failed.Code.PERMISSION_DENIED,
        assertInstanceOf(
                MasterReply.Failed.class,
                send("alice", new MirrorChange(newRequest(), "/d", 1, List.of(begin))))
            .code());
  }
}
