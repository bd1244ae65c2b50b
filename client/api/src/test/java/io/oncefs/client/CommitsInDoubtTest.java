package io.oncefs.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests what a client reports when its one request gets no final answer. */
class CommitsInDoubtTest {
  private static final Map<String, byte[]> PARTS = Map.of("/f", new byte[1]);
  private static final ClusterId FIRST = new ClusterId(new Id128(1, 1));
  private static final ClusterId SECOND = new ClusterId(new Id128(1, 2));
  private static final MasterReply UNKNOWN =
      new MasterReply.Failed(MasterReply.Failed.Code.OUTCOME_UNKNOWN, "the leader has changed");

  private final Set<RequestId> begins = ConcurrentHashMap.newKeySet();
  private volatile MasterReply toBegin = UNKNOWN;
  private volatile boolean aborted;
  private volatile ClusterId serving = FIRST;
  private volatile ClusterId afterLostReply = FIRST;
  private volatile MasterReply toCommit = UNKNOWN;

  @AutoClose
  private final OnceFs fs =
      new DirectCalls((server, request) -> null, this::master)
          .connect(Duration.ofSeconds(1), SessionEvents.NONE);

  private MasterReply master(MasterRequest request) {
    if (request instanceof MasterRequest.Identify) {
      return new MasterReply.Identity(
          serving, "m1", true, true, "", 1, 0, FeatureLevel.LATEST.number(), "");
    } else if (request instanceof TransactionChange.CommitSmallTransaction
        || request instanceof TransactionChange.CommitTransaction) {
      return answer(State.COMMITTED);
    } else if (request instanceof TransactionChange.AbortTransaction) {
      aborted = true;
      return answer(State.ABORTED);
    }
    begins.add(((MasterRequest.Change) request).request());
    if (!(request instanceof BeginAndCommit whole) || !whole.asServedBy(serving).equals(whole)) {
      return toBegin;
    }
    MasterReply reply = serving.equals(FIRST) ? toCommit : answer(State.COMMITTED);
    serving = afterLostReply;
    return reply;
  }

  private static MasterReply answer(State state) {
    return new MasterReply.Transaction(
        new TransactionStatus(7, "", 0, state, 1, 2, List.of()), true);
  }

  @Test
  void theBeginUnderTheSameRequestIdFindsTheCommit() throws Exception {
    toBegin = answer(State.COMMITTED);
    assertEquals(new CommitResult(7, false, List.of(), false), fs.transactions().append(PARTS));
    assertEquals(1, begins.size());
  }

  @Test
  void aTransactionThatWasOnlyBegunIsAborted() {
    toBegin = answer(State.OPEN);
    assertEquals(
        Unavailable.class,
        assertThrows(OnceFsException.class, () -> fs.transactions().append(PARTS)).getClass());
    assertTrue(aborted);
  }

  @Test
  void withoutAnyAnswerTheOutcomeIsUnknown() {
    assertThrows(OutcomeUnknown.class, () -> fs.transactions().append(PARTS));
  }

  @Test
  void aRetryThatReachesAnotherClusterCommitsNothingThere() throws Exception {
    afterLostReply = SECOND;
    toBegin = answer(State.OPEN);
    assertThrows(OutcomeUnknown.class, () -> fs.transactions().append(PARTS));
    assertTrue(aborted);
    assertEquals(new CommitResult(7, false, List.of(), false), fs.transactions().append(PARTS));
  }

  @Test
  void aSwitchoverBetweenTwoCallsCausesNoDoubt() throws Exception {
    toCommit = answer(State.COMMITTED);
    toBegin = answer(State.OPEN);
    fs.transactions().append(PARTS);
    serving = SECOND;
    assertEquals(new CommitResult(7, false, List.of(), false), fs.transactions().append(Map.of()));
  }
}
