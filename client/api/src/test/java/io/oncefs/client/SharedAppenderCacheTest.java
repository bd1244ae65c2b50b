package io.oncefs.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.session.FakeCluster;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * Checks appends by path when another client deletes the file. The file may be restored next to its
 * successor, so no record may be in both.
 */
@Timeout(60)
class SharedAppenderCacheTest {
  private static final String LOG = "/logs/app.log";
  private static final long IDS = 100;
  private static final RequestId REQUEST = new RequestId(new Id128(0, 1), 1);

  private final FakeCluster deleted = new FakeCluster();
  private final FakeCluster next = new FakeCluster(IDS);
  private final DirectCalls calls = new DirectCalls(this::chunkServer, this::master);
  private final OnceFs fs = calls.connect(Duration.ofSeconds(2), SessionEvents.NONE);

  /**
   * Whether to delete the file right after the next append is recorded, and withhold the
   * acknowledgement.
   */
  private boolean deletesAtAppend;

  /** Whether the replicas of chunks in the trash are unreachable. */
  private boolean isTrashLost;

  private ChunkReply chunkServer(String server, ChunkRequest request) {
    ChunkReply reply = of(request.chunk()).chunkServer(server, request);
    if (deletesAtAppend && request instanceof ChunkRequest.Append) {
      deletesAtAppend = false;
      delete();
      return new ChunkReply.Refused(ChunkReply.Refused.Code.FENCED, 0, "it is being sealed");
    }
    return reply;
  }

  private MasterReply master(MasterRequest request) {
    if (request instanceof MasterRequest.ListChunks list) {
      return of(list.file()).master(list);
    } else if (request instanceof MasterRequest.OpenTail open) {
      return of(open.file()).master(open);
    } else if (request instanceof MasterRequest.SealChunk seal) {
      return isTrashLost
          ? new MasterReply.Failed(MasterReply.Failed.Code.UNAVAILABLE, "no replica answers")
          : of(seal.chunk()).master(seal);
    }
    throw new IllegalStateException("unexpected request: " + request);
  }

  private FakeCluster of(FileId file) {
    return file.value() == 1 ? deleted : next;
  }

  private FakeCluster of(ChunkId chunk) {
    return chunk.value() <= IDS ? deleted : next;
  }

  private void delete() {
    deleted.delete();
    changeAsOtherClient(new MasterRequest.Delete(REQUEST, LOG, false));
  }

  /** Makes a change as another client. */
  private void changeAsOtherClient(MasterRequest change) {
    calls.call(
        "m1",
        change,
        1,
        new CallListener<>() {
          @Override
          public void onReply(MasterReply reply) {}

          @Override
          public void onFailure(CallFailure failure, String detail) {}
        });
  }

  private AppendResult append(String text) throws OnceFsException {
    return fs.append(LOG, text.getBytes(UTF_8));
  }

  private void assertContents(String inTrash, String atPath) {
    assertEquals(inTrash, new String(deleted.content(), UTF_8));
    assertEquals(atPath, new String(next.content(), UTF_8));
  }

  @BeforeEach
  void begin() throws Exception {
    append("a");
  }

  @AfterEach
  void close() {
    fs.close();
  }

  @Test
  void anAppendAfterADeletionGoesToTheNewFile() throws Exception {
    delete();
    assertEquals(0, append("b").offset());
    assertContents("a", "b");
  }

  @Test
  void doesNotRepeatAnAppendThatTheDeletedFileRecorded() throws Exception {
    deletesAtAppend = true;
    assertEquals(new AppendResult(1, 1, 2, true, false), append("b"));
    assertEquals(0, append("c").offset());
    assertContents("ab", "c");
  }

  @Test
  void afterADeletionInDoubtThePathIsLookedUp() throws Exception {
    dropReplyTo(() -> fs.delete(LOG, false));
    assertEquals(0, append("b").offset());
    assertContents("a", "b");
  }

  @Test
  void afterARenameInDoubtThePathIsLookedUp() throws Exception {
    dropReplyTo(() -> fs.rename(LOG, "/logs/old.log"));
    assertEquals(0, append("b").offset());
    assertContents("a", "b");
  }

  @Test
  void appendsToAFileCreatedInPlaceOfAMovedOne() throws Exception {
    changeAsOtherClient(new MasterRequest.Rename(REQUEST, LOG, "/logs/old.log", false));
    fs.create(LOG);
    assertEquals(0, append("b").offset());
    assertContents("a", "b");
  }

  @Test
  void appendsToAFileRestoredInPlaceOfAMovedOne() throws Exception {
    changeAsOtherClient(new MasterRequest.Rename(REQUEST, LOG, "/logs/old.log", false));
    fs.undelete("/logs/deleted.log", LOG);
    assertEquals(0, append("b").offset());
    assertContents("a", "b");
  }

  /** Appends continue, because they need no master. */
  @Test
  void aRenameThatDidNotHappenChangesNothing() throws Exception {
    calls.disconnectMasters();
    assertThrows(Unavailable.class, () -> fs.rename(LOG, "/logs/old.log"));
    assertEquals(1, append("b").offset());
    assertContents("ab", "");
  }

  /** Runs a change that takes effect, although its caller gets no reply. */
  private void dropReplyTo(Executable change) {
    calls.dropNextReply();
    Thread.currentThread().interrupt();
    assertThrows(Interrupted.class, change);
    assertTrue(Thread.interrupted());
  }

  @Test
  void doesNotRepeatAnAppendThatMayBeInTheDeletedFile() throws Exception {
    deletesAtAppend = true;
    isTrashLost = true;
    assertThrows(OutcomeUnknown.class, () -> append("b"));
    assertEquals(0, append("c").offset());
    assertContents("ab", "c");
  }
}
