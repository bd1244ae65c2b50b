package io.oncefs.peers.hdfs;

import io.oncefs.peers.worker.Loops;
import io.oncefs.peers.worker.Ports;
import io.oncefs.peers.worker.Servers;
import io.oncefs.peers.worker.Side;
import io.oncefs.peers.worker.Step;
import io.oncefs.peers.worker.Work;
import io.oncefs.peers.worker.Worker;
import io.oncefs.peers.worker.Workload;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Paths;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.jspecify.annotations.Nullable;

/** HDFS with one NameNode and three DataNodes, which sync each block when it is closed. */
public final class HdfsSide implements Side {
  private static final int DATANODES = 3;
  private static final Path SEQUENTIAL = new Path("/sequential");

  private final Servers servers;
  private final String directory;
  private @Nullable FileSystem client;

  private HdfsSide(String directory) {
    this.directory = directory;
    servers = new Servers(Paths.get(directory));
  }

  /** Takes the data directory. */
  public static void main(String[] args) {
    Worker.serve(new HdfsSide(args[0]));
  }

  @Override
  public void start() throws Exception {
    int port = Ports.take(2);
    String uri = "hdfs://127.0.0.1:" + port;
    String namenode = "org.apache.hadoop.hdfs.server.namenode.NameNode";
    List<String> settings =
        List.of(
            "-Dfs.defaultFS=" + uri,
            "-Dhadoop.tmp.dir=" + directory + "/namenode",
            "-Ddfs.namenode.http-address=127.0.0.1:" + (port + 1),
            "-Ddfs.namenode.datanode.registration.ip-hostname-check=false",
            "-Ddfs.namenode.safemode.extension=0",
            // Otherwise a close sleeps for 400 ms if it arrives before the first report of its
            // block.
            "-Ddfs.namenode.file.close.num-committed-allowed=1");
    servers.run("format", daemon("512m", namenode, settings, "-format", "-nonInteractive"));
    servers.start("namenode", daemon("1g", namenode, settings));
    for (int node = 0; node < DATANODES; node++) {
      int first = Ports.take(3);
      servers.start(
          "datanode-" + node,
          daemon(
              "512m",
              "org.apache.hadoop.hdfs.server.datanode.DataNode",
              List.of(
                  "-Dfs.defaultFS=" + uri,
                  "-Dhadoop.tmp.dir=" + directory + "/datanode-" + node,
                  "-Ddfs.datanode.address=127.0.0.1:" + first,
                  "-Ddfs.datanode.ipc.address=127.0.0.1:" + (first + 1),
                  "-Ddfs.datanode.http.address=127.0.0.1:" + (first + 2),
                  "-Ddfs.datanode.synconclose=true")));
    }
    DistributedFileSystem hdfs =
        (DistributedFileSystem) FileSystem.get(URI.create(uri), new Configuration());
    client = hdfs;
    servers.await("the DataNodes", () -> hdfs.getDataNodeStats().length == DATANODES);
  }

  private static ProcessBuilder daemon(
      String heap, String mainClass, List<String> settings, String... arguments) {
    ProcessBuilder command = Servers.java(heap, mainClass);
    command.command().addAll(settings);
    command.command().addAll(List.of(arguments));
    return command;
  }

  @Override
  public Workload open(Work work) throws Exception {
    FileSystem fs = Objects.requireNonNull(client);
    String root = "/" + work.name();
    switch (work) {
      case WRITE -> {
        Path path = new Path(root);
        Step delete = () -> fs.delete(path, false);
        return Loops.once(() -> write(fs, path, Work.LARGE_BYTES))
            .withPrepare(delete)
            .withFinish(delete);
      }
      case READ_WARM, READ_COLD -> {
        if (!fs.exists(SEQUENTIAL)) {
          write(fs, SEQUENTIAL, Work.SEQUENTIAL_BYTES);
        }
        Callable<Long> read = () -> Loops.drain(fs.open(SEQUENTIAL), Work.SEQUENTIAL_BYTES);
        return work == Work.READ_WARM
            ? Loops.serial(read)
            : Loops.once(read).withPrepare(servers::evictFromPageCache);
      }
      case STAT -> {
        for (int name = 0; name < Work.LOOKUP_NAMES; name++) {
          fs.create(new Path(root + "/" + name)).close();
        }
        return Loops.parallel(
            (thread, number) ->
                fs.getFileStatus(new Path(root + "/" + number % Work.LOOKUP_NAMES)));
      }
      case CREATE, SMALL_FILE -> {
        byte[] content = Work.content(work == Work.CREATE ? 0 : Work.SMALL_BYTES);
        return Loops.parallel(
            (thread, number) -> {
              try (OutputStream out =
                  fs.create(new Path(root + "/" + thread + "/" + number), false)) {
                out.write(content);
              }
            });
      }
      default -> throw new UnsupportedOperationException(work.name());
    }
  }

  private static long write(FileSystem fs, Path path, long bytes) throws IOException {
    try (OutputStream out = fs.create(path, false)) {
      return Loops.write(out, bytes);
    }
  }

  @Override
  public Map<String, Long> servers() {
    return servers.pids();
  }

  @Override
  public void stop() {
    servers.stop();
  }
}
