package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.runtime.EventLoop;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Makes a leader step down when its disk holds up entries that the other masters could commit
 * without it.
 *
 * <p>Ratis 3.3.0 commits nothing that the leader has not synced itself, and the leader's heartbeats
 * prevent an election. While its disk hangs, no namespace change and no new chunk is possible. So
 * the leader steps down when it has synced nothing, and a majority of other masters has been ahead
 * of it, for twice the maximum election timeout (2 s by default). While they are not ahead, another
 * leader would do no better. A master whose disk stores the vote but not the log can be re-elected,
 * and then steps down again.
 *
 * <p>Pinned by {@code RatisBytecodeTest}. {@code LeadingTest} and the chaos fault {@code
 * stuck-disk-leader} test the guard.
 */
public final class StuckDiskMonitor {
  /** Looks are counted, not time: a process that stood still as a whole has no stuck disk. */
  private static final int LOOKS = 8;

  private final RaftServer.Division division;
  private final EventLoop loop;
  private final Duration patience;
  private final Consumer<String> resign;
  private long synced;
  private int looksBehind;

  /**
   * @param resign is told why
   */
  public StuckDiskMonitor(
      RaftServer.Division division, EventLoop loop, Duration patience, Consumer<String> resign) {
    this.division = division;
    this.loop = loop;
    this.patience = patience;
    this.resign = resign;
  }

  public void watch() {
    loop.after(patience.toNanos() / LOOKS, this::look);
  }

  private void look() {
    long before = synced;
    synced = division.getRaftLog().getFlushIndex();
    looksBehind = synced == before && areOthersFurther() ? looksBehind + 1 : 0;
    if (looksBehind == LOOKS) {
      looksBehind = 0;
      resign.accept("its disk has synced nothing for " + patience.toMillis() + " ms");
    }
    watch();
  }

  private boolean areOthersFurther() {
    DivisionInfo info = division.getInfo();
    if (!info.isLeader()) {
      return false;
    }
    Set<RaftPeerId> further =
        FollowerIndices.of(info, RoleReader.of(info)).entrySet().stream()
            .filter(each -> each.getValue().match() > synced)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    return VoterSet.of(division.getRaftConf()).isMajority(further);
  }
}
