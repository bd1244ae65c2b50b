package io.oncefs.master.ratis.read;

import io.oncefs.master.log.NodeId;
import java.util.List;

/** Starts as a ready leader of term 1, with ten entries committed and applied. */
final class FakeLeadership implements LeaderReads.Leadership {
  long term = 1;
  boolean ready = true;
  long committed = 10;
  long applied = 10;
  Runnable onOtherVoters = () -> {};
  List<NodeId> others = List.of(new NodeId("b"), new NodeId("c"));

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public long committed() {
    return committed;
  }

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public List<NodeId> otherVoters() {
    onOtherVoters.run();
    return others;
  }
}
