package io.oncefs.ops.config;

import io.oncefs.common.ClusterId;
import io.oncefs.common.HostPort;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.ops.http.MasterPorts;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The initial masters of a cluster. The same id and list give the same members on every host.
 *
 * @param masters the masters' gRPC addresses, as host:port
 */
public record Quorum(ClusterId cluster, List<String> masters) {
  public Quorum {
    masters = List.copyOf(masters);
  }

  /**
   * Returns the addresses of masters on this machine, on consecutive ports.
   *
   * @param firstPort the gRPC port of the first one
   */
  public static List<String> local(int count, int firstPort) {
    List<String> masters = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      masters.add("127.0.0.1:" + (firstPort + i * MasterPorts.COUNT));
    }
    return masters;
  }

  /** Returns the members of the Raft group. */
  public MasterQuorum members() {
    return MasterQuorum.of(cluster, masters.stream().map(MasterPorts::raft).toList());
  }

  public Member member(String master) {
    return members()
        .at(MasterPorts.raft(master))
        .orElseThrow(() -> new IllegalArgumentException(master + " is not among " + masters));
  }

  /** Returns the masters in the form that {@code --masters} accepts. */
  public String masterList() {
    return String.join(",", masters);
  }

  /**
   * Returns the host of an address.
   *
   * @throws IllegalArgumentException if it is not HOST:PORT
   */
  public static String host(String address) {
    return HostPort.parse(address).host();
  }

  /**
   * Returns the port of an address.
   *
   * @throws IllegalArgumentException if it is not HOST:PORT
   */
  public static int port(String address) {
    return HostPort.parse(address).port();
  }

  /** Returns whether an address belongs to this machine. */
  public static boolean isLocal(String address) {
    try {
      InetAddress resolved = InetAddress.getByName(host(address));
      return resolved.isLoopbackAddress() || NetworkInterface.getByInetAddress(resolved) != null;
    } catch (UnknownHostException | SocketException unresolved) {
      return false;
    }
  }

  /** Returns whether an address resolves to the given machine. */
  public static boolean resolvesTo(String address, InetAddress machine) {
    try {
      return List.of(InetAddress.getAllByName(host(address))).contains(machine);
    } catch (UnknownHostException unresolved) {
      return false;
    }
  }

  /** Returns the IP address to which an address resolves here, if that is a loopback address. */
  public static Optional<String> loopback(String address) {
    try {
      return Optional.of(InetAddress.getByName(host(address)))
          .filter(InetAddress::isLoopbackAddress)
          .map(InetAddress::getHostAddress);
    } catch (UnknownHostException unresolved) {
      return Optional.empty();
    }
  }
}
