package io.oncefs.master.ratis.read;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.master.tables.TableStore;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Reports this node's leadership from Ratis, and its applied position from the tables. */
public record RatisLeaderState(RaftServer.Division division, TableStore tables)
    implements LeaderReads.Leadership {
  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public boolean isReady() {
    return division.getInfo().isLeaderReady();
  }

  @Override
  public long committed() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public long applied() {
    return tables.applied().index();
  }

  @Override
  public @Nullable List<NodeId> otherVoters() {
    return VoterSet.of(division.getRaftConf()).othersIfStable(division.getId());
  }
}
