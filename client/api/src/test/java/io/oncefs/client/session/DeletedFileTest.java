package io.oncefs.client.session;

import static io.oncefs.client.session.World.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks the outcomes of appends whose file is deleted. The file may be restored with all its
 * records.
 */
class DeletedFileTest {
  private final World world = new World(1);
  private final FakeCluster cluster = world.cluster;

  /** Appends a record, drops the reply, and deletes the file as soon as the record is stored. */
  private CompletableFuture<Appended> appendAndLoseReply(AppendSession appender, String text) {
    String after = world.content() + text;
    String primary = cluster.tail().description.primary().address();
    world.network.droppingReplies.add(primary);
    CompletableFuture<Appended> unacknowledged = appender.append(bytes(text));
    while (!world.content().equals(after)) {
      world.scheduler.step();
    }
    cluster.delete();
    world.network.droppingReplies.clear();
    return unacknowledged;
  }

  @Test
  void anAppendThatNeverArrivedFailsAsNotWritten() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.delete();
    Failure failure = world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
    assertEquals("not written: no such file", failure.message());
    world.awaitFailure(Kind.APPENDER_STOPPED, appender.append(bytes("c")));
  }

  @Test
  void anAppendRecordedInTheTrashSucceeds() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    assertEquals(new Appended(2, 1, 1, true), world.await(appendAndLoseReply(appender, "b")));
    assertEquals(
        new Appended(2, 1, 1, true),
        world.await(appender.append(2, bytes("b"), AppendRecord.ANY_LENGTH)));
  }

  @Test
  void theFirstAppendToFailGetsTheRealCause() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    world.await(appendAndLoseReply(appender, "b"));
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("c")));
    world.awaitFailure(Kind.APPENDER_STOPPED, appender.append(bytes("d")));
  }

  /** A copy could otherwise still reach the open chunk, and return with an undelete. */
  @Test
  void sealsTheTailBeforeReportingNotWritten() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().forcedReply = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
    assertNotNull(cluster.tail().sealedAt);
  }

  @Test
  void anAppendToAnExpungedFileFailsAsNotFound() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().forcedReply = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    cluster.expunged = true;
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
  }

  @Test
  void theOutcomeIsUnknownIfTheTailCannotBeSealed() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().forcedReply = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    cluster.sealsFail = true;
    world.awaitFailure(Kind.OUTCOME_UNKNOWN, appender.append(bytes("b")));
  }
}
