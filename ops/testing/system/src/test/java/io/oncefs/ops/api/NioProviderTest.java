package io.oncefs.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileEvent;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileUpload;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.Retention;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.Watch;
import io.oncefs.client.nio.OnceFsFileSystemProvider;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the {@code java.nio.file} provider does that the default file system cannot show. */
@Timeout(120)
@Tag("long")
class NioProviderTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(2);

  private final OnceFs fs = CLUSTER.fs();
  private Path directory;
  private Path file;

  @BeforeEach
  void createDirectory() throws IOException {
    directory =
        Files.createTempDirectory(Path.of(URI.create("oncefs://" + CLUSTER.masters())), "test");
    file = directory.resolve("file");
  }

  @AfterEach
  void closeFileSystem() throws IOException {
    directory.getFileSystem().close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptLosesNoLines(boolean whileWaiting) throws Exception {
    Thread worker = Thread.currentThread();
    AtomicBoolean writing = new AtomicBoolean(whileWaiting);
    Thread interrupter =
        Thread.ofPlatform()
            .start(() -> {
              while (writing.get()) {
                worker.interrupt();
                LockSupport.parkNanos(100_000);
              }
            });
    try (PrintWriter out =
        new PrintWriter(
            Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
      IntStream.range(0, 10_000).forEach(i -> out.println("line " + i));
      worker.interrupt();
    } finally {
      writing.set(false);
      while (interrupter.isAlive()) {
        Thread.onSpinWait();
      }
    }
    assertTrue(Thread.interrupted());
    assertEquals(10_000, Files.readAllLines(file).size());
  }

  @Test
  void theProviderLoadsWithoutTheClientsLibraries() throws Exception {
    URL client = OnceFsFileSystemProvider.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader alone =
        new URLClassLoader(new URL[] {client, client}, ClassLoader.getPlatformClassLoader())) {
      assertEquals(
          1,
          ServiceLoader.load(FileSystemProvider.class, alone).stream()
              .filter(each -> each.get().getScheme().equals("oncefs"))
              .count());
    }
  }

  @Test
  void aUriSurvivesARoundTripWithoutStartingAClient() throws IOException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    URI uri =
        URI.create(
            "oncefs://"
                + CLUSTER.masters()
                + ","
                + CLUSTER.masters().replace("127.0.0.1", "localhost"));
    try (FileSystem other = FileSystems.newFileSystem(uri, Map.of())) {
      Path path = other.getPath("/a b/100%41 #?/é");
      assertEquals(path, Path.of(path.toUri()));
      assertThrows(
          FileSystemAlreadyExistsException.class, () -> FileSystems.newFileSystem(uri, Map.of()));
      assertEquals(
          List.of(),
          Thread.getAllStackTraces().keySet().stream()
              .filter(each -> !before.contains(each) && each.getName().contains("net-deadlines"))
              .toList());
    }
    assertThrows(FileSystemNotFoundException.class, () -> FileSystems.getFileSystem(uri));
    assertThrows(
        IllegalArgumentException.class,
        () -> FileSystems.newFileSystem(uri, Map.of("oncefs.client.request-timeout", "soon")));
    assertThrows(IllegalArgumentException.class, () -> Path.of(URI.create("oncefs:///file")));
  }

  @Test
  void appendingStreamsShareAFileWithoutSplittingWrites() throws IOException {
    String a = "a".repeat(700_000);
    String b = "b".repeat(700_000);
    try (OutputStream first = Files.newOutputStream(file, CREATE, APPEND);
        OutputStream second = Files.newOutputStream(file, CREATE, APPEND)) {
      for (int i = 0; i < 3; i++) {
        first.write((a + "\n").getBytes(UTF_8));
        second.write((b + "\n").getBytes(UTF_8));
      }
      first.flush();
      second.flush();
      assertTrue(
          Files.readAllLines(file).stream().sorted().toList().equals(List.of(a, a, a, b, b, b)));
    }
    assertTrue(fs.stat(file.toString()).open());
  }

  @Test
  void aWrittenFileIsSealedAndHasItsInitialMode() throws IOException {
    Set<PosixFilePermission> readOnly = PosixFilePermissions.fromString("r--r-----");
    try (SeekableByteChannel out =
        Files.newByteChannel(
            file,
            Set.of(CREATE_NEW, WRITE, SYNC),
            PosixFilePermissions.asFileAttribute(readOnly))) {
      out.write(UTF_8.encode("text"));
      assertEquals("text", CLUSTER.read(file.toString()));
    }
    assertFalse(fs.stat(file.toString()).open());
    assertEquals(0b100_100_000, fs.permissions(file.toString()).mode());

    UserPrincipalLookupService names = file.getFileSystem().getUserPrincipalLookupService();
    Files.setOwner(file, names.lookupPrincipalByName("alice"));
    Files.setAttribute(file, "posix:group", names.lookupPrincipalByGroupName("dev"));
    assertEquals(
        new FilePermissions("alice", "dev", 0b100_100_000), fs.permissions(file.toString()));
    assertEquals("alice", Files.getOwner(file).getName());
  }

  @Test
  void anEntryHasItsModeWhenItAppears() throws IOException {
    fs.enableFeed(directory.toString(), Retention.FOREVER);
    Watch watch = fs.watch(directory.toString(), fs.feedCursor(directory.toString()));
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r--------")));
    Path closed =
        Files.createDirectory(
            directory.resolve("closed"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path copy = Files.copy(closed, directory.resolve("copy"));
    Files.delete(file);

    List<FileEvent.Type> events = new ArrayList<>();
    while (!events.contains(FileEvent.Type.DELETE)) {
      watch.poll(Duration.ofMinutes(1)).forEach(each -> events.add(each.type()));
    }
    assertEquals(
        List.of(
            FileEvent.Type.CREATE,
            FileEvent.Type.CREATE,
            FileEvent.Type.CREATE,
            FileEvent.Type.DELETE),
        events);
    fs.undelete(file.toString());
    assertEquals(
        List.of(0b100_000_000, 0b111_000_000),
        List.of(fs.permissions(file.toString()).mode(), fs.permissions(copy.toString()).mode()));
  }

  @Test
  void aCopyOverAFileKeepsItsStoragePolicyButNotItsMode() throws IOException {
    fs.setStoragePolicy(Files.writeString(file, "old").toString(), StoragePolicy.REPLICATED);
    fs.chmod(file.toString(), 0b110_000_000);

    Files.copy(Files.writeString(directory.resolve("source"), "new"), file, REPLACE_EXISTING);
    assertEquals(
        List.of("new", true, 0b110_100_100),
        List.of(
            Files.readString(file),
            fs.storagePolicy(file.toString()).isPresent(),
            fs.permissions(file.toString()).mode()));
  }

  @Test
  void aCopyOverAnExemptFileIsNotACloneThatTheDirectoryCouldTrim() throws IOException {
    fs.setRetention(Files.writeString(file, "old").toString(), Retention.FOREVER);
    fs.setRetention(directory.toString(), Retention.ofAge(Duration.ofDays(1)));
    Path source = directory.resolve("source");
    fs.newFile(source.toString()).put(new ByteArrayInputStream("ne".getBytes(UTF_8)));
    fs.append(source.toString(), "w".getBytes(UTF_8));

    Files.copy(source, file, REPLACE_EXISTING);
    assertEquals("new", Files.readString(file));
    assertEquals(Retention.FOREVER, fs.retention(file.toString()).orElseThrow().retention());
    assertEquals(2, fs.locations(source.toString(), 0, 3).size());
    assertEquals(1, fs.locations(file.toString(), 0, 3).size());
  }

  @Test
  void aWriteWithoutAppendFailsIfAnotherWriterHasTakenItsPosition() throws IOException {
    OutputStream late = Files.newOutputStream(file);
    Files.writeString(file, "first");
    late.write("second".getBytes(UTF_8));

    assertThrows(FileSystemException.class, late::close);
    assertEquals("first", Files.readString(file));
  }

  @Test
  void copiesBetweenFileSystemsKeepBytesAndTimes(@TempDir Path local) throws IOException {
    byte[] bytes = Contents.random(3_000_000);
    FileTime time = FileTime.fromMillis(5_000);
    Files.copy(
        Files.setLastModifiedTime(Files.write(local.resolve("in"), bytes), time),
        file,
        COPY_ATTRIBUTES);
    Path clone = Files.copy(file, directory.resolve("clone"), COPY_ATTRIBUTES);
    Files.move(clone, Files.writeString(file, "old"), ATOMIC_MOVE);

    URI alias = URI.create("oncefs://" + CLUSTER.masters().replace("127.0.0.1", "localhost"));
    try (FileSystem other = FileSystems.newFileSystem(alias, Map.of())) {
      Path same = other.getPath(file.toString());
      fs.chmod(file.toString(), 0b110_100_000);
      Path copy = Files.copy(file, same.resolveSibling("copy"));
      assertEquals(0b110_100_000, fs.permissions(copy.toString()).mode());
      Files.delete(copy);
      assertThrows(
          AtomicMoveNotSupportedException.class, () -> Files.move(file, same, ATOMIC_MOVE));
      long id = fs.stat(file.toString()).id();
      Files.copy(file, same, REPLACE_EXISTING);
      Files.move(file, same, REPLACE_EXISTING);
      Files.copy(file, directory.resolve("./child/../file"), REPLACE_EXISTING);
      assertEquals(id, fs.stat(file.toString()).id());
      Path out = Files.move(Files.move(file, same.resolveSibling("moved")), local.resolve("out"));
      assertArrayEquals(bytes, Files.readAllBytes(out));
      assertEquals(time, Files.getLastModifiedTime(out));
    }
    assertEquals(List.of(), fs.list(directory.toString()));
  }

  @Test
  void whatOnceFsCannotDoIsRefusedAndChangesNothing() throws IOException {
    Files.writeString(file, "kept");
    Path child = Files.createDirectory(directory.resolve("child"));
    Path empty = Files.createDirectory(directory.resolve("empty"));
    FileSystemException inPlace =
        assertThrows(FileSystemException.class, () -> Files.writeString(file, "x", WRITE));
    assertTrue(inPlace.getMessage().contains("only at the end"), inPlace.getMessage());
    assertThrows(
        UnsupportedOperationException.class,
        () -> Files.newByteChannel(file, READ, WRITE, TRUNCATE_EXISTING));
    assertThrows(
        UnsupportedOperationException.class, () -> Files.newOutputStream(file, DELETE_ON_CLOSE));
    assertThrows(UnsupportedOperationException.class, () -> FileChannel.open(file));
    assertThrows(UnsupportedOperationException.class, () -> Files.createSymbolicLink(child, file));
    assertThrows(UnsupportedOperationException.class, () -> Files.getAttribute(file, "unix:ino"));
    assertThrows(
        AtomicMoveNotSupportedException.class, () -> Files.move(child, empty, ATOMIC_MOVE));
    assertThrows(FileSystemException.class, () -> Files.move(directory, child, REPLACE_EXISTING));
    assertThrows(NotDirectoryException.class, () -> Files.createFile(file.resolve("below")));
    assertThrows(FileSystemException.class, () -> Files.createFile(directory.resolve("a\nb")));

    fs.setQuota(directory.toString(), 3, Long.MAX_VALUE);
    assertInstanceOf(
        QuotaExceeded.class,
        assertThrows(FileSystemException.class, () -> Files.createFile(directory.resolve("more")))
            .getCause());
    fs.finish(file.toString());
    assertFalse(Files.isWritable(file));
    assertThrows(AccessDeniedException.class, () -> Files.writeString(file, "x"));
    assertThrows(AccessDeniedException.class, () -> Files.writeString(file, "x", APPEND));
    assertEquals("kept", Files.readString(file));
    assertEquals(3, fs.list(directory.toString()).size());
  }

  @Test
  void aListingContinuesPastItsFirstPage() throws IOException {
    IntStream.range(0, 8)
        .parallel()
        .forEach(thread -> {
          for (int i = thread; i < 1_001; i += 8) {
            Path child = directory.resolve("entry" + i);
            assertDoesNotThrow(() -> Files.createDirectory(child));
          }
        });
    try (Stream<Path> entries = Files.list(directory)) {
      assertEquals(1_001, entries.distinct().count());
    }
  }

  @Test
  void closingTheFileSystemStoresItsOpenStreams() throws IOException {
    OutputStream out = Files.newOutputStream(file);
    out.write('x');
    file.getFileSystem().close();
    assertEquals("x", CLUSTER.read(file.toString()));
    assertThrows(ClosedChannelException.class, () -> out.write('y'));
    assertThrows(ClosedFileSystemException.class, () -> Files.size(file));
  }

  @Test
  void anUploadWithAModeIsPrivateUntilItAppearsWithThatMode() throws IOException {
    String path = file.toString();
    for (int mode : List.of(0b110_100_100, 0b100_100_000)) {
      try (FileUpload upload = fs.newFile(path).overwrite(true).mode(mode).upload()) {
        upload.write(new ByteArrayInputStream(new byte[300_000]));
        assertEquals(0b110_000_000, fs.permissions(upload.temporaryPath()).mode());
        upload.publish();
      }
      assertEquals(mode, fs.permissions(path).mode());
    }
    fs.newFile(path).overwrite(true).mode(0b110_000_000).put(new ByteArrayInputStream(new byte[1]));
    assertEquals(0b110_000_000, fs.permissions(path).mode());
  }
}
