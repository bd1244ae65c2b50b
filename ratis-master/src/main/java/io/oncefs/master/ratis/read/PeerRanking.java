package io.oncefs.master.ratis.read;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Ranks peers by how recently they gave a useful reply, since a peer that has just replied is
 * likely to reply again.
 */
final class PeerRanking {
  private final List<RaftPeerId> latestFirst = new ArrayList<>();

  void recordReply(RaftPeerId from) {
    if (latestFirst.isEmpty() || !latestFirst.get(0).equals(from)) {
      latestFirst.remove(from);
      latestFirst.add(0, from);
    }
  }

  /**
   * Sorts the peers by their last useful reply, latest first, followed by those without one.
   * Forgets peers that are not listed.
   */
  List<RaftPeer> order(Collection<RaftPeer> peers) {
    latestFirst.removeIf(ranked -> peers.stream().noneMatch(each -> each.getId().equals(ranked)));
    List<RaftPeer> ordered = new ArrayList<>();
    for (RaftPeerId ranked : latestFirst) {
      peers.stream().filter(each -> each.getId().equals(ranked)).forEach(ordered::add);
    }
    peers.stream().filter(each -> !ordered.contains(each)).forEach(ordered::add);
    return ordered;
  }
}
