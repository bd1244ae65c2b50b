package io.oncefs.ops.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.master.MetadataRestore;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.master.archive.Archiver;
import io.oncefs.master.log.AppliedEntry;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.codec.EntryCodec;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.LogEntry;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.memory.MemoryTables;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Prints the time of a restore beside that of serial downloads. The archive has a day of log, and
 * its store delays each request by 30 ms and refuses one in a hundred.
 */
public final class RestoreBenchmark {
  private static final ClusterId CLUSTER = new ClusterId(new Id128(1, 2));
  private static final int PIECES = 86_400;
  private static final int CREATES_PER_PIECE = 3;
  private static final int SERIAL_SAMPLE = 500;
  private static final long NEVER_MILLIS = TimeUnit.DAYS.toMillis(100);

  private RestoreBenchmark() {}

  public static void main(String[] arguments) throws IOException {
    // Otherwise the JDK's server adds 40 ms to each answer.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    Path directory = Files.createTempDirectory("oncefs-restore");
    try (FakeS3 bucket = new FakeS3()) {
      Path credentials =
          Files.writeString(
              directory.resolve("credentials"), FakeS3.credentials("archive", FakeS3.KEY_ID));
      ArchiveConfig config =
          new ArchiveConfig(
              "s3://" + FakeS3.BUCKET,
              bucket.endpoint(),
              "us-east-1",
              credentials.toString(),
              directory.resolve("key").toString(),
              0);
      config.addKeyVersion();
      Path local = Files.createDirectory(directory.resolve("archive"));
      write(config.at(local.toString()).open(CLUSTER));
      try (Stream<Path> files = Files.walk(local)) {
        for (Path each : files.filter(Files::isRegularFile).toList()) {
          bucket.objects.put(local.relativize(each).toString(), Files.readAllBytes(each));
        }
      }
      Random random = new Random(1);
      bucket.isBusy =
          () -> {
            LockSupport.parkNanos(30_000_000);
            return random.nextInt(100) == 0;
          };
      measure(config, bucket.objects.size(), directory.resolve("master"));
    } finally {
      DurableFiles.deleteTree(directory);
    }
  }

  private static void measure(ArchiveConfig config, int objects, Path target) throws IOException {
    Host host = new RealHost(new HaltOnFault());
    Consumer<String> progress = System.err::println;
    try (ArchiveStore store = config.openForRestore(CLUSTER, progress)) {
      long began = host.clock().nanos();
      MetadataRestore.Restored restored =
          new MetadataRestore(CLUSTER, "127.0.0.1:9641", 0, false, host)
              .restore(store, target, read -> assertTrue(read.complete(), read::toString));
      double restoreSeconds = (host.clock().nanos() - began) / 1e9;
      assertEquals(PIECES * CREATES_PER_PIECE, restored.replayed());

      List<String> sample = store.list("log/", "").subList(0, SERIAL_SAMPLE);
      began = host.clock().nanos();
      for (String each : sample) {
        assertNotNull(store.get(each));
      }
      double serialSeconds = (host.clock().nanos() - began) / 1e9 * objects / SERIAL_SAMPLE;
      System.out.printf(
          Locale.ROOT,
          "%d objects: restored in %.0f s; serial downloads would take %.0f s; ratio %.3f%n",
          objects,
          restoreSeconds,
          serialSeconds,
          restoreSeconds / serialSeconds);
    }
  }

  /** Runs an archiver in virtual time. It stores one snapshot, of empty tables. */
  private static void write(ArchiveStore store) {
    SimScheduler scheduler = new SimScheduler(1);
    CommandLog log =
        (CommandLog)
            Proxy.newProxyInstance(
                CommandLog.class.getClassLoader(),
                new Class<?>[] {CommandLog.class},
                (proxy, method, values) ->
                    method.getName().equals("isReadyLeader") ? true : entry((Long) values[0]));
    ArchiveSettings settings =
        new ArchiveSettings(store, 100, NEVER_MILLIS, NEVER_MILLIS, 1 << 20, Integer.MAX_VALUE);
    try (TableStore tables = MemoryTables.create();
        Archiver archiver =
            new Archiver(settings, new SimHost(scheduler, new HaltOnFault()), log, tables)) {
      archiver.start();
      for (long index = 0; index <= PIECES * CREATES_PER_PIECE; index++) {
        tables.apply(new AppliedPosition(1, index), () -> {});
        while (index % CREATES_PER_PIECE == 0 && archiver.archivedIndex() < index) {
          assertTrue(scheduler.step());
        }
      }
    }
  }

  private static AppliedEntry entry(long index) {
    Command create =
        new Command.Change(
            new MasterRequest.CreateFile(
                new RequestId(new Id128(5, 6), index + 1),
                "/" + index / 1_000 + "/" + index,
                new FileOptions(3, 2, 1 << 20),
                true,
                true));
    return new AppliedEntry(
        new AppliedPosition(1, index),
        Slice.of(EntryCodec.encode(new LogEntry(new Stamp(1, 1), create))));
  }
}
