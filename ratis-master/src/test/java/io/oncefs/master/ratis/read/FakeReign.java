package io.oncefs.master.ratis.read;

import io.oncefs.master.log.NodeId;
import java.util.List;

/** In term 1, with ten entries committed and applied, until a test says otherwise. */
final class FakeReign implements LeaderReads.Leadership {
  long term = 1;
  boolean ready = true;
  long committed = 10;
  long applied = 10;
  Runnable meanwhile = () -> {};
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
    meanwhile.run();
    return others;
  }
}
