package io.oncefs.master.ratis.membership;

import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.common.HostPort;
import io.oncefs.common.Id128;
import io.oncefs.master.log.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Lists the masters that a cluster starts with.
 *
 * <p>Their ids are derived from the cluster id and their addresses, so the same command line gives
 * the same quorum on every host. Members that join later have their own ids.
 */
public record MasterQuorum(ClusterId cluster, List<Member> members) {
  /** More voters slow down every command, and add little safety beyond five. */
  public static final int MEMBERS_MAX = 9;

  private static final int ID_DIGITS = 8;

  public MasterQuorum {
    members = List.copyOf(members);
    Checks.argument(
        !members.isEmpty() && members.size() <= MEMBERS_MAX,
        "a quorum must have 1 to %d masters, not %d",
        MEMBERS_MAX,
        members.size());
    long ids = members.stream().map(Member::id).distinct().count();
    long addresses = members.stream().map(Member::address).distinct().count();
    Checks.argument(
        ids == members.size() && addresses == members.size(),
        "a master is listed twice: %s",
        members);
  }

  /**
   * Parses a list of {@code host:port}.
   *
   * @throws IllegalArgumentException if an address is malformed or listed twice
   */
  public static MasterQuorum of(ClusterId cluster, List<String> addresses) {
    return new MasterQuorum(
        cluster, addresses.stream().map(address -> member(cluster, address)).toList());
  }

  private static Member member(ClusterId cluster, String address) {
    HostPort log = HostPort.parse(address);
    return new Member(derivedId(cluster, address), log.host(), log.port());
  }

  private static NodeId derivedId(ClusterId cluster, String address) {
    String digits = nameBasedUuid("master", cluster, address).toString().replace("-", "");
    return new NodeId("m-" + digits.substring(0, ID_DIGITS));
  }

  private static UUID nameBasedUuid(String kind, ClusterId cluster, String subject) {
    String name = kind + "/" + cluster + "/" + subject;
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the id of the Raft group, which is derived from the cluster id. */
  public Id128 group() {
    UUID group = nameBasedUuid("group", cluster, "");
    return new Id128(group.getMostSignificantBits(), group.getLeastSignificantBits());
  }

  public Optional<Member> member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findAny();
  }

  /** Returns the member with this Raft address. */
  public Optional<Member> at(String address) {
    return members.stream().filter(member -> member.address().equals(address)).findAny();
  }

  /** Returns the members' addresses, separated by commas. */
  public String addressList() {
    return String.join(",", members.stream().map(Member::address).toList());
  }
}
