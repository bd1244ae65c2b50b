package io.oncefs.client.session.master;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class FloorCheckTest {
  private static final MasterRequest REQUEST = new MasterRequest.ListFeeds();
  private static final MasterReply ANSWER = new MasterReply.Noted();
  private static final MasterReply ROOT = new MasterReply.Status(null, "", null);
  private static final MasterReply AT_FLOOR = at(FeatureLevel.FLOOR.number());
  private static final MasterReply TOO_LOW = at(FeatureLevel.FLOOR.number() - 1);

  /** What the master does for each request: a reply or a failure. */
  private final Queue<Object> script = new ArrayDeque<>();

  private final List<MasterRequest> sent = new ArrayList<>();

  private final FloorCheck check =
      new FloorCheck((address, request, timeoutNanos, listener) -> {
        sent.add(request);
        Object next = script.remove();
        if (next instanceof CallFailure failure) {
          listener.onFailure(failure, "");
        } else {
          listener.onReply((MasterReply) next);
        }
      });

  private static MasterReply at(int level) {
    return new MasterReply.Caller("", "admin", List.of(), "none", level, "");
  }

  private Object call(Object... outcomes) {
    script.addAll(List.of(outcomes));
    List<Object> results = new ArrayList<>();
    check.call(
        "m:1",
        REQUEST,
        1,
        CallListener.of(results::add, (failure, detail) -> results.add(failure)));
    assertEquals(List.of(), List.copyOf(script));
    assertEquals(1, results.size());
    return results.get(0);
  }

  private void assertRefused(Object outcome) {
    Failed failed = assertInstanceOf(Failed.class, outcome);
    assertEquals(Failed.Code.UPGRADE_REQUIRED, failed.code());
    assertTrue(failed.message().contains("upgrade its servers"), failed.message());
    assertEquals(-1, sent.indexOf(REQUEST));
  }

  @Test
  void eachClusterIsAskedOnce() {
    assertEquals(ANSWER, call(AT_FLOOR, ANSWER));
    assertEquals(ANSWER, call(ANSWER));

    check.reset();
    sent.clear();
    assertRefused(call(TOO_LOW, ROOT, TOO_LOW));
  }

  @Test
  void aClusterCanBeUsedOnceItIsRaised() {
    assertRefused(call(TOO_LOW, ROOT, TOO_LOW));
    assertEquals(ANSWER, call(AT_FLOOR, ANSWER));
  }

  @Test
  void aLaggingFollowerIsNotTakenForAnOldCluster() {
    assertEquals(ANSWER, call(TOO_LOW, ROOT, AT_FLOOR, ANSWER));
  }

  @Test
  void aMasterThatDoesNotKnowTheQuestionIsTooOld() {
    assertRefused(
        call(new Failed(Failed.Code.INVALID, "the request is missing or newer than this process")));
  }

  @Test
  void withoutAnAnswerTheRequestIsNotSent() {
    MasterReply notLeader = new MasterReply.NotLeader(null);

    assertEquals(CallFailure.UNREACHABLE, call(CallFailure.UNREACHABLE));
    assertEquals(notLeader, call(TOO_LOW, notLeader));
    assertEquals(-1, sent.indexOf(REQUEST));
  }
}
