package io.oncefs.interop.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.OnceFs;
import io.oncefs.hadoop.OnceFsFileSystem;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.commons.lang3.SerializationUtils;
import org.apache.hadoop.HadoopIllegalArgumentException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.ClusterStorageCapacityExceededException;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.Executable;

/** Tests the behaviour that Hadoop's own contract suites do not cover. */
class FileSystemTest {
  private static FileSystem fs;
  private Path directory;
  private Path file;

  @BeforeAll
  static void connect() throws Exception {
    fs = SharedCluster.fileSystem();
  }

  @BeforeEach
  void choosePaths(TestInfo test) {
    directory =
        fs.makeQualified(new Path("/files/" + test.getTestMethod().orElseThrow().getName()));
    file = new Path(directory, "file");
  }

  @AfterEach
  void deleteFiles() throws IOException {
    fs.delete(directory, true);
  }

  private static void write(Path path, String text) throws IOException {
    try (FSDataOutputStream out = fs.create(path)) {
      out.writeBytes(text);
    }
  }

  private static byte[] bytes(Path path) throws IOException {
    try (InputStream in = fs.open(path)) {
      return in.readAllBytes();
    }
  }

  private static String read(Path path) throws IOException {
    return new String(bytes(path), UTF_8);
  }

  private void assertChunks(long expected) throws Exception {
    try (OnceFs client = SharedCluster.get().client()) {
      assertEquals(expected, client.stat(file.toUri().getPath()).chunks());
    }
  }

  private FSDataOutputStream appendAs(String writer) throws IOException {
    return (FSDataOutputStream) fs.appendFile(file).must("fs.oncefs.writer", writer).build();
  }

  @Test
  void closingAStreamWithinALineEndsARecord() throws Exception {
    String path = file.toUri().getPath();
    write(file, "a\nb");
    try (OnceFs client = SharedCluster.get().client()) {
      try (FSDataOutputStream out = appendAs("job")) {
        client.append(path, "other\n".getBytes(UTF_8));
        out.writeBytes("c");
      }
      for (String text : List.of("d\n", "", "e")) {
        try (FSDataOutputStream out = fs.append(file)) {
          out.writeBytes(text);
        }
      }
      try (FSDataOutputStream repeated = appendAs("job")) {
        repeated.writeBytes("c");
      }

      byte[] ends = client.attributeOfEach(List.of(path), "oncefs.record-ends").get(path);
      assertEquals("3 10 13", new String(ends, UTF_8).replaceAll(":\\S+", ""));
    }
    assertEquals(List.of(), fs.listXAttrs(file));
  }

  @Test
  void exactlyOneOfSixteenRenamesToOneTargetWins() throws Exception {
    CyclicBarrier start = new CyclicBarrier(16);
    List<Callable<String>> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      String text = "client " + i;
      Path own = new Path(directory, text);
      write(own, text);
      // Clients with equal settings would share their connections.
      Configuration conf = SharedCluster.configuration();
      conf.set("fs.oncefs.client.request-timeout", (60 + i) + "s");
      FileContext context = FileContext.getFileContext(SharedCluster.ROOT, conf);
      assertTrue(context.util().exists(own));
      clients.add(() -> {
        start.await();
        try {
          context.rename(own, file);
          return text;
        } catch (FileAlreadyExistsException lost) {
          return "lost";
        }
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(16);
    List<String> results = new ArrayList<>();
    for (Future<String> each : threads.invokeAll(clients)) {
      results.add(each.get());
    }
    threads.shutdown();
    assertEquals(15, Collections.frequency(results, "lost"));
    assertTrue(results.contains(read(file)));
    assertEquals(16, fs.listStatus(directory).length);
  }

  @Test
  void afterLeaseRecoveryTheOldStreamFailsAndTheLengthStaysFixed() throws Exception {
    LeaseRecoverable leases = (LeaseRecoverable) fs;
    FSDataOutputStream old = fs.create(file);
    old.writeBytes("kept");
    old.hflush();
    assertFalse(leases.isFileClosed(file));

    assertTrue(leases.recoverLease(file));
    assertTrue(leases.isFileClosed(file));
    old.writeBytes("late");
    assertThrows(IOException.class, old::hflush);
    assertThrows(IOException.class, old::close);
    assertEquals(4, fs.getFileStatus(file).getLen());

    try (FSDataOutputStream next = fs.append(file)) {
      assertEquals(4, next.getPos());
      next.writeBytes("next");
    }
    assertEquals("keptnext", read(file));
  }

  @Test
  void aFencedStreamFailsToCloseAndLeavesTheFileAsItIs() throws Exception {
    LeaseRecoverable leases = (LeaseRecoverable) fs;
    FSDataOutputStream creator = fs.create(file);
    creator.writeBytes("a");
    creator.hsync();
    leases.recoverLease(file);
    FSDataOutputStream second = fs.append(file);
    second.writeBytes("b");
    second.hsync();
    assertThrows(IOException.class, creator::close);
    assertFalse(leases.isFileClosed(file));

    FSDataOutputStream third = fs.append(file);
    assertThrows(IOException.class, second::close);
    assertFalse(leases.isFileClosed(file));
    third.writeBytes("c");
    third.hsync();
    // Only the recovery has sealed a chunk.
    assertChunks(2);

    leases.recoverLease(file);
    assertThrows(IOException.class, third::close);
    assertTrue(leases.isFileClosed(file));
    assertEquals("abc", read(file));
  }

  @Test
  void theSchemeGivesTheReleasedClassEvenWithoutDefaultResources() throws Exception {
    assertEquals(
        OnceFsFileSystem.class, FileSystem.getFileSystemClass("oncefs", new Configuration(false)));
    assertTrue(LeaseRecoverable.class.isAssignableFrom(OnceFsFileSystem.class));
  }

  @Test
  void smallAppendsContinueOneChunk() throws Exception {
    LeaseRecoverable leases = (LeaseRecoverable) fs;
    StringBuilder expected = new StringBuilder("created\n");
    write(file, expected.toString());
    for (int i = 0; i < 20; i++) {
      long before = fs.getFileStatus(file).getModificationTime();
      try (FSDataOutputStream out = fs.append(file)) {
        assertFalse(leases.isFileClosed(file));
        assertEquals(expected.length(), out.getPos());
        out.writeBytes("line " + i + "\n");
        expected.append("line " + i + "\n");
      }
      assertTrue(leases.isFileClosed(file));
      assertEquals(expected.length(), fs.getFileStatus(file).getLen());
      assertEquals(expected.length(), fs.listStatus(directory)[0].getLen());
      assertTrue(fs.getFileStatus(file).getModificationTime() >= before);
    }

    assertEquals(expected.toString(), read(file));
    assertEquals(List.of(), fs.listXAttrs(file));
    assertEquals(1, fs.getFileBlockLocations(file, 0, expected.length()).length);
    // The first chunk was sealed when the new file was closed.
    assertChunks(2);
  }

  @Test
  void theStatusOfAnAppendedFileChangesWithItsContentAndNotWithItsSeal() throws Exception {
    write(file, "a");
    append("b");
    FileStatus first = fs.getFileStatus(file);
    fs.truncate(file, 1);
    append("c");
    long acknowledged = System.currentTimeMillis();
    FileStatus second = fs.getFileStatus(file);
    assertNotEquals(etag(first), etag(second));

    ((LeaseRecoverable) fs).recoverLease(file);
    FileStatus sealed = fs.getFileStatus(file);
    assertTrue(sealed.getModificationTime() <= acknowledged, "it got the time of the seal");
    assertEquals(second.getModificationTime(), sealed.getModificationTime());
    assertEquals(etag(second), etag(sealed));
  }

  @Test
  void aFileThatIsRewrittenToTheSameLengthAndTimeGetsAnotherEtag() throws Exception {
    fs.create(file).close();
    append("old");
    FileStatus before = fs.getFileStatus(file);
    fs.truncate(file, 0);
    append("new");
    fs.setTimes(file, before.getModificationTime(), -1);

    assertNotEquals(etag(before), etag(fs.getFileStatus(file)));
  }

  private void append(String text) throws IOException {
    try (FSDataOutputStream out = fs.append(file)) {
      out.writeBytes(text);
    }
  }

  private static String etag(FileStatus status) {
    return ((EtagSource) status).getEtag();
  }

  @Test
  void aLeaseThatIsRecoveredDuringTheCreationIsLostToo() throws Exception {
    ExecutorService creator = Executors.newSingleThreadExecutor();
    for (int round = 0; round < 15; round++) {
      Path path = new Path(directory, "log" + round);
      Future<FSDataOutputStream> created = creator.submit(() -> fs.create(path));
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(Duration.ofMinutes(1))
          .until(() -> fs.exists(path));
      ((LeaseRecoverable) fs).recoverLease(path);
      assertThrows(
          Exception.class,
          () -> {
            try (FSDataOutputStream out = created.get()) {
              out.write(1);
            }
          });
      assertEquals(0, fs.getFileStatus(path).getLen());
    }
    creator.shutdown();
  }

  @Test
  void aStreamFailsOnceItsFileIsOverwrittenOrDeleted() throws Exception {
    FSDataOutputStream overwritten = fs.create(file);
    FSDataOutputStream deleted = fs.create(file);
    overwritten.write(1);
    assertThrows(IOException.class, overwritten::hflush);
    fs.delete(file, false);
    assertThrows(FileNotFoundException.class, deleted::close);
  }

  @Test
  void aStatusKeepsThePermissionsThatItWasTakenWith() throws Exception {
    write(file, "private");
    fs.setPermission(file, new FsPermission("600"));
    List<FileStatus> taken = List.of(fs.getFileStatus(file), fs.listStatus(directory)[0]);
    write(file, "public");
    taken.forEach(each -> assertEquals(new FsPermission("600"), each.getPermission()));
  }

  @Test
  void missingParentsFollowTheUmask() throws Exception {
    Configuration conf = SharedCluster.configuration();
    conf.set("fs.permissions.umask-mode", "077");
    try (FileSystem strict = FileSystem.newInstance(SharedCluster.ROOT, conf)) {
      strict.create(file).close();
    }
    assertEquals(new FsPermission("700"), fs.getFileStatus(directory).getPermission());
    assertEquals(new FsPermission("600"), fs.getFileStatus(file).getPermission());
  }

  @Test
  void aSecondStreamFencesTheFirst() throws Exception {
    FSDataOutputStream first = fs.create(file);
    try (FSDataOutputStream second = fs.append(file)) {
      second.writeBytes("second");
    }
    first.writeBytes("first");
    assertThrows(IOException.class, first::close);
    assertEquals("second", read(file));
  }

  @Test
  void aStreamThatIsWrittenAgainUnderItsNameIsStoredOnce() throws Exception {
    Random random = new Random(42);
    byte[] data = new byte[3_000_000];
    random.nextBytes(data);
    fs.create(file).close();
    // Each attempt cuts its records differently, and is abandoned with bytes in flight.
    List<FSDataOutputStream> abandoned = new ArrayList<>();
    for (int end : new int[] {1, 1_500_000, 700_000, 2_200_000}) {
      FSDataOutputStream attempt = appendAs("job");
      for (int at = 0; at < end; ) {
        int count = Math.min(end - at, 1 + random.nextInt(400_000));
        attempt.write(data, at, count);
        attempt.flush();
        at += count;
      }
      abandoned.add(attempt);
    }
    for (int run = 0; run < 2; run++) {
      try (FSDataOutputStream out = appendAs("job")) {
        assertEquals(0, out.getPos());
        out.write(data);
      }
    }
    for (FSDataOutputStream each : abandoned) {
      assertThrows(
          IOException.class,
          () -> {
            try (each) {
              each.write(1);
            }
          });
    }
    assertArrayEquals(data, bytes(file));
  }

  @Test
  void otherBytesUnderAUsedNameAreRefused() throws Exception {
    try (FSDataOutputStream out =
        (FSDataOutputStream)
            fs.createFile(file).recursive().must("fs.oncefs.writer", "job").build()) {
      out.writeBytes("monday");
    }
    for (String other : List.of("friday", "tuesday", "mon", "")) {
      IOException refused =
          assertThrows(
              IOException.class,
              () -> {
                try (FSDataOutputStream out = appendAs("job")) {
                  out.writeBytes(other);
                }
              });
      assertTrue(refused.getMessage().contains("other bytes"), refused.getMessage());
    }
    assertEquals("monday", read(file));
  }

  @Test
  void aReaderSeesWhatIsFlushedAfterItReachedTheEnd() throws Exception {
    try (FSDataOutputStream out = fs.create(file);
        FSDataInputStream in = fs.open(file)) {
      assertEquals(-1, in.read());
      out.write(7);
      out.hflush();
      assertEquals(1, fs.listStatus(directory)[0].getLen());
      assertEquals(7, in.read());
      assertEquals(-1, in.read());
    }
  }

  @Test
  void seeksAndReadsAcrossChunksReturnTheRightBytes() throws Exception {
    Random random = new Random(7);
    byte[] data = new byte[1_000_000];
    random.nextBytes(data);
    try (FSDataOutputStream out = fs.create(file, true, 4096, (short) 2, 128 << 10)) {
      out.write(data);
    }
    try (FSDataInputStream in = fs.open(file)) {
      for (int i = 0; i < 200; i++) {
        long near = Math.min(data.length, in.getPos() + random.nextInt(5_000));
        int at = random.nextBoolean() ? (int) near : random.nextInt(data.length);
        in.seek(at);
        int count = random.nextInt(150_000);
        assertArrayEquals(
            Arrays.copyOfRange(data, at, Math.min(data.length, at + count)), in.readNBytes(count));
      }
    }
    long end = 0;
    BlockLocation[] blocks = fs.getFileBlockLocations(file, 0, data.length);
    for (BlockLocation each : blocks) {
      assertEquals(end, each.getOffset());
      assertArrayEquals(new String[] {"127.0.0.1", "127.0.0.1"}, each.getHosts());
      end += each.getLength();
    }
    assertEquals(data.length, end);
    assertTrue(blocks.length > 1);
  }

  @Test
  void truncateShortensAFileAndNeverExtendsIt() throws Exception {
    write(file, "0123456789");
    assertTrue(fs.truncate(file, 4));
    assertThrows(HadoopIllegalArgumentException.class, () -> fs.truncate(file, 5));
    try (FSDataOutputStream out = fs.append(file)) {
      out.writeBytes("x");
    }
    assertEquals("0123x", read(file));
  }

  @Test
  void attributesFollowTheirFlags() throws Exception {
    write(file, "");
    byte[] value = {1, 2};
    assertThrows(
        IOException.class,
        () -> fs.setXAttr(file, "user.a", value, EnumSet.of(XAttrSetFlag.REPLACE)));
    fs.setXAttr(file, "user.a", value);
    assertThrows(
        IOException.class,
        () -> fs.setXAttr(file, "user.a", value, EnumSet.of(XAttrSetFlag.CREATE)));
    assertArrayEquals(value, SharedCluster.fileContext().getXAttr(file, "user.a"));
    assertEquals(List.of("user.a"), fs.listXAttrs(file));
    fs.removeXAttr(file, "user.a");
    assertThrows(IOException.class, () -> fs.getXAttr(file, "user.a"));
  }

  @Test
  void aClosedFileKeepsItsTimeAndOneThatWasSet() throws Exception {
    write(file, "x");
    long time = fs.getFileStatus(file).getModificationTime();
    assertEquals("x", read(file));
    assertEquals(time, fs.listStatus(directory)[0].getModificationTime());
    fs.setTimes(file, 1_000, -1);
    fs.setTimes(file, -1, 5);
    assertEquals(1_000, fs.getFileStatus(file).getModificationTime());
  }

  @Test
  void aStatusCanBeSerialized() throws Exception {
    write(file, "x");
    fs.setPermission(file, new FsPermission("640"));
    FileStatus copy = SerializationUtils.clone(fs.getFileStatus(file));
    assertEquals(new FsPermission("640"), copy.getPermission());
    assertEquals(file, copy.getPath());
  }

  @Test
  void aFullQuotaIsReportedAsInHdfs() throws Exception {
    fs.mkdirs(directory);
    try (OnceFs client = SharedCluster.get().client()) {
      client.setQuota(directory.toUri().getPath(), 0, 0);
    }
    assertThrows(ClusterStorageCapacityExceededException.class, () -> fs.create(file));
  }

  @Test
  void closingTheFileSystemStoresItsOpenStreamsAndLeavesOthersUsable() throws Exception {
    FileSystem own = FileSystem.newInstance(SharedCluster.ROOT, fs.getConf());
    // A fenced stream that has lost no bytes does not fail the close.
    own.create(file);
    own.append(file).writeBytes("buffered");
    own.close();
    assertThrows(IOException.class, () -> own.getFileStatus(file));
    assertEquals("buffered", read(file));
  }

  @Test
  void aUriNamesAMasterOrUsesTheCommonList() throws Exception {
    write(file, "x");
    String masters = SharedCluster.get().masters();
    Configuration conf = SharedCluster.configuration();
    assertThrows(IOException.class, () -> FileSystem.newInstance(URI.create("oncefs:///"), conf));
    conf.set("fs.oncefs.masters", masters);
    for (String root : List.of("oncefs://", "oncefs://" + masters.split(",", -1)[0])) {
      Path path = new Path(root + file.toUri().getPath());
      try (FileSystem other = FileSystem.newInstance(path.toUri(), conf)) {
        assertEquals(path, other.getFileStatus(path).getPath());
      }
      assertEquals(1, FileContext.getFileContext(path.toUri(), conf).getFileStatus(path).getLen());
    }
  }

  @Test
  void aLockedFileOnlyGrows() throws Exception {
    write(file, "a");
    String locked = directory.toUri().getPath();
    try (OnceFs client = SharedCluster.get().client()) {
      client.locks().hold(locked);
      for (Executable each :
          List.<Executable>of(
              () -> fs.delete(file, false),
              () -> fs.truncate(file, 0),
              () -> fs.rename(file, new Path("/unlocked")),
              () -> write(file, "other"))) {
        String message = assertThrows(AccessControlException.class, each).getMessage();
        assertTrue(message.contains(locked + " is locked (on hold)"), message);
      }
      try (FSDataOutputStream out = fs.append(file)) {
        out.writeBytes("b");
      }
      client.locks().release(locked);
    }
    assertEquals("ab", read(file));
  }

  @Test
  void aLockKeepsTheLogOfSparksSinkWithoutFailingItsCleanUp() throws Exception {
    Path entry = new Path(directory, "_spark_metadata/9.compact");
    for (Path each : new Path[] {entry, file}) {
      try (var out = fs.create(each)) {
        out.write(1);
      }
    }
    String path = directory.toUri().getPath();
    SharedCluster.get().oncefs("lock", "set", path, "--min-age", "1y");
    try {
      assertFalse(SharedCluster.fileContext().delete(entry, true));
      assertTrue(fs.exists(entry));
      assertThrows(AccessControlException.class, () -> fs.delete(file, false));
    } finally {
      SharedCluster.get().oncefs("lock", "lift", path);
    }
  }
}
