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

/** What becomes of appends whose file is deleted: it may be taken back, with all that is in it. */
class DeletedFileTest {
  private final World world = new World(1);
  private final FakeCluster cluster = world.cluster;

  /** Appends; the file is deleted as soon as that is on record, and the answer is lost. */
  private CompletableFuture<Appended> appendUnheard(AppendSession appender, String text) {
    String after = world.content() + text;
    String primary = cluster.tail().description.primary().address();
    world.network.losingAnswers.add(primary);
    CompletableFuture<Appended> unheard = appender.append(bytes(text));
    while (!world.content().equals(after)) {
      world.scheduler.step();
    }
    cluster.delete();
    world.network.losingAnswers.clear();
    return unheard;
  }

  @Test
  void whatNeverCameInWasNotWritten() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.delete();
    Failure failure = world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
    assertEquals("not written: no such file", failure.message());
    world.awaitFailure(Kind.APPENDER_STOPPED, appender.append(bytes("c")));
  }

  @Test
  void whatIsOnRecordInTheTrashWasWritten() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    assertEquals(new Appended(2, 1, 1, true), world.await(appendUnheard(appender, "b")));
    assertEquals(
        new Appended(2, 1, 1, true),
        world.await(appender.append(2, bytes("b"), AppendRecord.ANY_LENGTH)));
  }

  @Test
  void theFirstAppendToFailGetsTheRealCause() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    world.await(appendUnheard(appender, "b"));
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("c")));
    world.awaitFailure(Kind.APPENDER_STOPPED, appender.append(bytes("d")));
  }

  /** Its copy may still be on its way to a chunk that is open, and the file be taken back. */
  @Test
  void whatIsSaidNotToBeWrittenCannotComeInAnyMore() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().staleAnswer = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
    assertNotNull(cluster.tail().sealedAt);
  }

  @Test
  void whatHasLeftTheTrashNeverComesBack() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().staleAnswer = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    cluster.emptied = true;
    world.awaitFailure(Kind.NOT_FOUND, appender.append(bytes("b")));
  }

  @Test
  void whatCannotBeFoundOutIsUnknown() {
    AppendSession appender = world.random();
    world.await(appender.append(bytes("a")));
    cluster.tail().staleAnswer = FakePrimary.refused(Code.FENCED, 0);
    cluster.deleted = true;
    cluster.sealsNothing = true;
    world.awaitFailure(Kind.OUTCOME_UNKNOWN, appender.append(bytes("b")));
  }
}
