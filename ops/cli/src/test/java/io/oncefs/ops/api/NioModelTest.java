package io.oncefs.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.cli.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the {@code java.nio.file} provider with the default file system on random operations.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("long")
class NioModelTest {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster(2);

  private static final int SEEDS = Integer.getInteger("oncefs.test.nio.seeds", 3);
  private static final int STEPS = 200;
  private static final int KINDS = 16;

  private static FileSystem oncefs;

  private interface Operation {
    Object apply(Path path, Path other) throws IOException;
  }

  private record Step(String name, Operation operation) {}

  @BeforeAll
  static void open() throws IOException {
    oncefs = FileSystems.newFileSystem(URI.create("oncefs://" + CLUSTER.masters()), Map.of());
  }

  @AfterAll
  static void close() throws IOException {
    oncefs.close();
  }

  @Test
  void filesBehaveAsOnTheDefaultFileSystem(@TempDir Path temporary) throws IOException {
    Set<Integer> succeeded = new HashSet<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      Path local = Files.createDirectory(temporary.resolve("seed" + seed));
      Path remote = Files.createDirectory(oncefs.getPath("/seed" + seed));
      for (int count = 0; count < STEPS; count++) {
        String path = choosePath(random, local);
        String other = choosePath(random, local);
        int kind = random.nextInt(KINDS);
        Step step = step(kind, random);
        // The JDK deletes the target before it finds that a directory cannot move into itself.
        if (step.name().startsWith("move") && other.startsWith(path + "/")) {
          continue;
        }
        Object expected = outcome(step.operation(), local.resolve(path), local.resolve(other));
        Object actual = outcome(step.operation(), remote.resolve(path), remote.resolve(other));
        String where =
            "seed " + seed + ", step " + count + ": " + step.name() + " " + path + " " + other;
        assertEquals(expected, actual, where);
        if (!(expected instanceof Class)) {
          succeeded.add(kind);
        }
        if (count % 20 == 19) {
          assertEquals(tree(local), tree(remote), where);
        }
      }
    }
    assertEquals(KINDS, succeeded.size());
  }

  /** Returns an existing path, or one that is usually new. None is below a file. */
  private static String choosePath(Random random, Path root) throws IOException {
    List<Path> all;
    try (Stream<Path> paths = Files.walk(root)) {
      all = paths.sorted().toList();
    }
    Path chosen = all.get(random.nextInt(all.size()));
    if (chosen.equals(root) || random.nextInt(3) == 0) {
      chosen =
          (Files.isDirectory(chosen) ? chosen : chosen.getParent())
              .resolve(
                  random.nextInt(8) == 0 ? "missing/x" : pick(random, "a", "b", "c.txt", "d e"));
    }
    for (Path above = chosen.getParent(); !above.equals(root); above = above.getParent()) {
      chosen = Files.isRegularFile(above) ? above : chosen;
    }
    return root.relativize(chosen).toString();
  }

  private static Step step(int kind, Random random) {
    String text =
        (random.nextInt() + "\n").repeat(random.nextInt(8) == 0 ? 20_000 : random.nextInt(4));
    int number = random.nextInt(30);
    CopyOption[] replace =
        random.nextBoolean() ? new CopyOption[] {REPLACE_EXISTING} : new CopyOption[0];
    String mode = pick(random, "rwx------", "rwxr-x--x", "rwxrw-r--");
    String glob = pick(random, "*", "*.txt", "{a,b}", "[!a]*", "? ?");
    return switch (kind) {
      case 0 -> new Step("write", (p, q) -> Files.size(Files.writeString(p, text)));
      case 1 -> new Step("append", (p, q) -> Files.size(Files.writeString(p, text, APPEND)));
      case 2 ->
          new Step(
              "create or append", (p, q) -> Files.size(Files.writeString(p, text, CREATE, APPEND)));
      case 3 ->
          new Step("create new", (p, q) -> Files.size(Files.writeString(p, text, CREATE_NEW)));
      case 4 -> new Step("mkdir", (p, q) -> Files.isDirectory(Files.createDirectory(p)));
      case 5 -> new Step("mkdirs", (p, q) -> Files.isDirectory(Files.createDirectories(p)));
      case 6 -> new Step("delete", (p, q) -> Files.deleteIfExists(p));
      case 7 -> new Step("copy " + List.of(replace), (p, q) -> tree(Files.copy(p, q, replace)));
      case 8 -> new Step("move " + List.of(replace), (p, q) -> tree(Files.move(p, q, replace)));
      case 9 ->
          new Step(
              "lines",
              (p, q) -> {
                try (Stream<String> lines = Files.lines(p)) {
                  return lines.toList().hashCode();
                }
              });
      case 10 ->
          new Step(
              "list " + glob,
              (p, q) -> {
                Set<String> names = new TreeSet<>();
                try (DirectoryStream<Path> entries = Files.newDirectoryStream(p, glob)) {
                  entries.forEach(each -> names.add(p.relativize(each).toString()));
                }
                return names;
              });
      case 11 ->
          new Step(
              "read at " + number,
              (p, q) -> {
                try (SeekableByteChannel channel = Files.newByteChannel(p)) {
                  ByteBuffer buffer = ByteBuffer.allocate(20);
                  return List.of(
                      channel.position(number).read(buffer),
                      buffer.flip(),
                      channel.position(),
                      channel.size());
                }
              });
      case 12 ->
          new Step(
              "truncate to " + number + " and write",
              (p, q) -> {
                try (SeekableByteChannel channel = Files.newByteChannel(p, WRITE)) {
                  channel.position(channel.size()).truncate(number).write(UTF_8.encode(text));
                  return List.of(channel.position(), channel.size());
                }
              });
      case 13 ->
          new Step(
              "chmod " + mode,
              (p, q) ->
                  Files.getPosixFilePermissions(
                      Files.setPosixFilePermissions(p, PosixFilePermissions.fromString(mode))));
      case 14 ->
          new Step(
              "set time",
              (p, q) ->
                  Files.getAttribute(
                      Files.setLastModifiedTime(p, FileTime.fromMillis(1000L * (number + 1))),
                      "lastModifiedTime"));
      default ->
          new Step(
              "test",
              (p, q) ->
                  List.of(
                      Files.exists(p),
                      Files.notExists(p),
                      Files.isRegularFile(p),
                      Files.isReadable(p),
                      Files.isWritable(p),
                      Files.isExecutable(p),
                      Files.isSameFile(p, q),
                      Files.readAttributes(p, "posix:*").keySet()));
    };
  }

  /** Returns the result, or the class of the exception. */
  private static Object outcome(Operation operation, Path path, Path other) {
    try {
      return Objects.requireNonNullElse(operation.apply(path, other), "null");
    } catch (IOException | UncheckedIOException | IllegalArgumentException failed) {
      // The JDK has no specific type for reading a directory.
      boolean unspecific =
          failed instanceof UncheckedIOException || failed.getClass() == IOException.class;
      return unspecific ? FileSystemException.class : failed.getClass();
    }
  }

  private static Map<String, String> tree(Path root) throws IOException {
    Map<String, String> entries = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path each : paths.toList()) {
        String content =
            Files.isDirectory(each)
                ? "directory"
                : Files.size(each) + " bytes, hash " + Files.readString(each).hashCode();
        entries.put(root.relativize(each).toString(), content);
      }
    }
    return entries;
  }

  @Test
  void pathsBehaveAsOnTheDefaultFileSystem() {
    List<Operation> operations =
        List.of(
            (p, q) -> p,
            (p, q) -> p.getRoot(),
            (p, q) -> p.getParent(),
            (p, q) -> p.getFileName(),
            (p, q) -> p.getNameCount(),
            (p, q) -> p.getName(0),
            (p, q) -> p.subpath(1, q.getNameCount()),
            (p, q) -> p.normalize(),
            Path::resolve,
            Path::resolveSibling,
            Path::startsWith,
            Path::endsWith,
            Path::equals,
            (p, q) -> p.relativize(q.normalize()),
            (p, q) -> Integer.signum(p.compareTo(q)),
            (p, q) -> p.getFileSystem().getPath(p.toString(), q.toString()),
            (p, q) -> p.getFileSystem().getPathMatcher("glob:**/{a,b}*").matches(p),
            (p, q) -> p.getFileSystem().getPathMatcher("glob:*/?").matches(p));
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      String path = randomText(random);
      String other = randomText(random);
      for (int i = 0; i < operations.size(); i++) {
        assertEquals(
            outcome(operations.get(i), Path.of(path), Path.of(other)).toString(),
            outcome(operations.get(i), oncefs.getPath(path), oncefs.getPath(other)).toString(),
            "operation " + i + " on '" + path + "' and '" + other + "'");
      }
    }
  }

  private static String randomText(Random random) {
    return Stream.generate(() -> pick(random, "a", "ab", "b", ".", "..", ""))
        .limit(random.nextInt(5))
        .collect(Collectors.joining("/"));
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
