package io.oncefs.peers.bookkeeper;

import io.oncefs.peers.worker.Ports;
import io.oncefs.peers.worker.Servers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ServerConfiguration;

/**
 * Runs ZooKeeper and the bookies, with the settings that BookKeeper's manual recommends for low
 * latency.
 */
final class Bookies {
  private final Servers servers;
  private final Map<Integer, Process> bookiesByPort = new TreeMap<>();
  private String metadata = "";

  Bookies(Servers servers) {
    this.servers = servers;
  }

  /** Starts and formats the metadata store, and returns its URI. */
  String startZooKeeper() throws Exception {
    int port = Ports.take(1);
    metadata = "zk+hierarchical://127.0.0.1:" + port + "/ledgers";
    String file =
        servers.write(
            "zoo.cfg",
            "dataDir=./zookeeper",
            "clientPort=" + port,
            "clientPortAddress=127.0.0.1",
            "tickTime=1000",
            "admin.enableServer=false");
    servers.start(
        "zookeeper", Servers.java("256m", "org.apache.zookeeper.server.ZooKeeperServerMain", file));
    ServerConfiguration format = new ServerConfiguration();
    format.setMetadataServiceUri(metadata);
    servers.await("ZooKeeper", () -> BookKeeperAdmin.initNewCluster(format));
    return metadata;
  }

  /** Restarts the bookies that were killed, adds new ones up to the count, and waits for all. */
  void run(int count, BookKeeperAdmin admin) throws Exception {
    long alive = bookiesByPort.values().stream().filter(Process::isAlive).count();
    servers.await("killed bookies to expire", () -> admin.getAvailableBookies().size() == alive);
    for (int port : List.copyOf(bookiesByPort.keySet())) {
      if (!process(port).isAlive()) {
        start(port);
      }
    }
    while (bookiesByPort.size() < count) {
      start(Ports.take(1));
    }
    servers.await(count + " bookies", () -> admin.getAvailableBookies().size() == count);
  }

  Process process(int port) {
    return Objects.requireNonNull(bookiesByPort.get(port));
  }

  private void start(int port) throws IOException {
    String name = "bookie-" + port;
    String file =
        servers.write(
            name + ".conf",
            "bookiePort=" + port,
            "advertisedAddress=127.0.0.1",
            "listeningInterface=lo",
            "allowLoopback=true",
            "metadataServiceUri=" + metadata,
            "zkTimeout=4000",
            "journalDirectories=" + name + "/journal",
            "ledgerDirectories=" + name + "/ledgers",
            "journalSyncData=true",
            // Without this, a bookie waits up to 2 ms for more entries before it syncs.
            "journalFlushWhenQueueEmpty=true",
            "journalMaxBackups=0",
            "ledgerStorageClass=org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage",
            // The only reads are random, and would each fetch 100 entries.
            "dbStorage_readAheadCacheBatchSize=1",
            "autoRecoveryDaemonEnabled=false");
    bookiesByPort.put(
        port,
        servers.start(
            name,
            Servers.java(
                "512m",
                "-XX:MaxDirectMemorySize=1g",
                "-Djava.net.preferIPv4Stack=true",
                "org.apache.bookkeeper.server.Main",
                "--conf",
                file)));
  }
}
