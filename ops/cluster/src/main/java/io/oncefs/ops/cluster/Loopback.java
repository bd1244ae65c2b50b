package io.oncefs.ops.cluster;

import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** An environment of servers on loopback ports, all with the same settings. */
public final class Loopback implements ServerEnvironment {
  private final List<String> masters;
  private final List<String> chunkservers;
  private final List<String> settings;

  private Loopback(List<String> masters, List<String> chunkservers, List<String> settings) {
    this.masters = List.copyOf(masters);
    this.chunkservers = List.copyOf(chunkservers);
    this.settings = List.copyOf(settings);
  }

  /** Finds free ports for these numbers of servers. */
  public static Loopback of(int masters, int chunkservers) throws IOException {
    Ports ports = new Ports();
    List<String> masterAddresses = new ArrayList<>();
    for (int i = 0; i < masters; i++) {
      masterAddresses.add("127.0.0.1:" + ports.freeRange(MasterPorts.COUNT));
    }
    List<String> chunkserverAddresses = new ArrayList<>();
    for (int i = 0; i < chunkservers; i++) {
      chunkserverAddresses.add(ChunkserverPorts.free(ports));
    }
    return new Loopback(masterAddresses, chunkserverAddresses, List.of());
  }

  /** Returns servers on fixed ports. Those of each kind follow each other from its first port. */
  public static Loopback at(int masterPort, int masters, int chunkserverPort, int chunkservers) {
    return new Loopback(
        consecutive(masterPort, masters, MasterPorts.COUNT),
        consecutive(chunkserverPort, chunkservers, ChunkserverPorts.COUNT),
        List.of());
  }

  private static List<String> consecutive(int firstPort, int servers, int portsEach) {
    return IntStream.range(0, servers)
        .mapToObj(i -> "127.0.0.1:" + (firstPort + i * portsEach))
        .toList();
  }

  /** Returns a copy that passes these settings to every server, each as {@code -Dkey=value}. */
  public Loopback with(List<String> newSettings) {
    return new Loopback(masters, chunkservers, newSettings);
  }

  @Override
  public List<String> masters() {
    return masters;
  }

  @Override
  public List<String> chunkservers() {
    return chunkservers;
  }

  @Override
  public List<String> settings(String server) {
    return settings;
  }
}
