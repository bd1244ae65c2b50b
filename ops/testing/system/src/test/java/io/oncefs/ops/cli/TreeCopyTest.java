package io.oncefs.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.StoragePolicyInfo;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.tree.ClusterTree;
import io.oncefs.ops.cli.file.tree.CopiedPermissions;
import io.oncefs.ops.cli.file.tree.Metadata;
import io.oncefs.ops.cli.file.tree.RestoredMetadata;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code put -r}, {@code get -r} and {@code cp}. */
@Tag("long")
class TreeCopyTest {
  @RegisterExtension private static final TestCluster cluster = new TestCluster(2);

  @TempDir private Path directory;
  private final OnceFs fs = cluster.fs();
  private Path tree;

  @BeforeEach
  void createTree() throws IOException {
    tree = directory.resolve("tree");
    Files.createDirectories(tree.resolve("sub/empty"));
    Files.writeString(tree.resolve("a b*[1].txt"), "one\r\n");
    Files.writeString(tree.resolve(".hidden"), "");
    Files.writeString(tree.resolve("sub/" + "n".repeat(255)), "two");
  }

  private static Map<String, String> contents(Path root) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path each : all.toList()) {
        contents.put(
            root.relativize(each).toString(),
            Files.isDirectory(each) ? "/" : Files.readString(each));
      }
    }
    return contents;
  }

  private Map<String, String> fetched(String path) throws IOException {
    Path copy = Files.createTempDirectory(directory, "get").resolve("copy");
    cluster.exits(0, "get", "-r", path, copy.toString());
    return contents(copy);
  }

  private static JsonNode totals(int exit, String verb, Object from, Object to) throws IOException {
    return cluster.exits(exit, verb, "-r", "-o", "json", from.toString(), to.toString()).json();
  }

  private List<String> names(String path) throws IOException {
    return fs.list(path).stream().map(FileInfo::name).toList();
  }

  @Test
  void aTreeRoundTripsAndASecondRunCopiesNothing() throws IOException {
    Path back = directory.resolve("back");
    for (int copied : new int[] {3, 0}) {
      for (JsonNode each :
          List.of(
              totals(0, "put", tree, "/round"),
              totals(0, "cp", "/round", "/trip"),
              totals(0, "get", "/trip", back))) {
        assertEquals(copied, each.get("copied").asInt(), each.toString());
        assertEquals(3 - copied, each.get("unchanged").asInt(), each.toString());
      }
      assertEquals(contents(tree), contents(back));
      assertEquals(List.of(".hidden", "a b*[1].txt", "sub"), names("/round"));
    }
  }

  private Retention retentionAt(String path) throws IOException {
    return fs.retention(path).map(RetentionInfo::retention).orElse(Retention.FOREVER);
  }

  private Optional<StoragePolicy> policyAt(String path) throws IOException {
    return fs.storagePolicy(path).map(StoragePolicyInfo::policy);
  }

  /** Sets or clears a retention. None is small enough to trim. */
  private void protectAtRandom(String path, Random random) throws IOException {
    switch (random.nextInt(4)) {
      case 0 -> fs.setRetention(path, Retention.FOREVER);
      case 1 -> fs.setRetention(path, Retention.ofBytes(random.nextLong(1, 4) << 30));
      default -> fs.clearRetention(path);
    }
  }

  /**
   * Copies a tree, and returns the retention and the policy that each copy had as soon as it had
   * bytes.
   */
  private Map<String, List<Object>> copyAndObserve(Metadata metadata, String from, String to)
      throws Exception {
    Map<String, List<Object>> observed = new ConcurrentHashMap<>();
    Metadata observing =
        (Metadata)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Metadata.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("stageFile")) {
                    observed.put(
                        (String) arguments[2],
                        List.of(
                            retentionAt((String) arguments[1]), policyAt((String) arguments[1])));
                  }
                  return method.invoke(metadata, arguments);
                });
    ClusterTree cloning = new ClusterTree(fs, NewFile.DEFAULT, true, observing);
    new TreeCopy(cloning, cloning, new TreeCopy.Options(true, true, true, 2), message -> {})
        .run(
            List.of(from),
            to,
            new Output(Output.Format.plain, new PrintWriter(Writer.nullWriter())));
    return observed;
  }

  @Test
  void noRetentionCanTrimACopyThatKeepsMoreInTheEnd() throws Exception {
    List<String> entries = List.of("", "/a.log", "/d", "/d/b.log", "/d/e", "/d/e/c.log");
    for (int seed = 1; seed <= 6; seed++) {
      Random random = new Random(seed);
      String top = "/protected" + seed;
      String live = top + "/live";
      fs.mkdirs(top);
      fs.setRetention(top, Retention.ofBytes(2L << 30));
      for (String entry : entries) {
        if (entry.endsWith(".log")) {
          fs.newFile(live + entry).put(new ByteArrayInputStream(new byte[1]));
        } else {
          fs.mkdir(live + entry);
          fs.setStoragePolicy(
              live + entry,
              new StoragePolicy(StoragePolicy.REPLICATED.tier(), Duration.ofDays(entry.length())));
        }
        protectAtRandom(live + entry, random);
      }
      Map<String, List<Object>> original = new TreeMap<>();
      for (String file : entries.stream().filter(each -> each.endsWith(".log")).toList()) {
        original.put(file, List.of(retentionAt(live + file), policyAt(live + file)));
      }
      fs.createSnapshot(live, top + "/saved");

      Map<String, List<Object>> copied =
          copyAndObserve(new CopiedPermissions(fs), live, top + "/copy");
      for (String entry : entries) {
        protectAtRandom(live + entry, random);
        fs.clearStoragePolicy(live + entry);
        if (entry.endsWith(".log")) {
          fs.truncate(live + entry, 0);
        }
      }
      if (seed % 2 == 0) {
        fs.delete(live, true);
      }
      Map<String, List<Object>> restored =
          copyAndObserve(new RestoredMetadata(fs, true, true, message -> {}), top + "/saved", live);

      for (Map.Entry<String, List<Object>> each : original.entrySet()) {
        String file = each.getKey();
        String where = "seed " + seed + ", " + file;
        Retention wanted = (Retention) each.getValue().get(0);
        assertTrue(
            ((Retention) copied.get(top + "/copy" + file).get(0)).keepsAtLeast(wanted), where);
        assertTrue(retentionAt(top + "/copy" + file).keepsAtLeast(wanted), where);
        assertTrue(((Retention) restored.get(live + file).get(0)).keepsAtLeast(wanted), where);
        assertEquals(each.getValue().get(1), restored.get(live + file).get(1), where);
        assertEquals(
            each.getValue(), List.of(retentionAt(live + file), policyAt(live + file)), where);
      }
      assertEquals(List.of("a.log", "d"), names(live));
    }
  }

  @Test
  void aRestoreDoesNotFillADirectoryThatHasLostALongerRetention() throws IOException {
    cluster.write("/longer/keep/doc", "doc");
    fs.setRetention("/longer/keep", Retention.ofAge(Duration.ofDays(365)));
    fs.setRetention("/longer", Retention.ofAge(Duration.ofDays(1)));
    fs.createSnapshot("/longer", "/longer-saved");
    fs.delete("/longer/keep", true);
    fs.create("/longer/keep/newer");

    assertTrue(
        cluster.exits(5, "snapshot", "restore", "/longer-saved").err().contains("would trim"));
    assertFalse(fs.exists("/longer/keep/doc"));
  }

  @Test
  void aRestoreDoesNotFillADirectoryThatHasLostItsExemption() throws IOException {
    cluster.write("/exempt/keep/doc", "doc");
    fs.setRetention("/exempt/keep", Retention.FOREVER);
    fs.setRetention("/exempt", Retention.ofAge(Duration.ofDays(1)));
    fs.setStoragePolicy("/exempt/keep/doc", StoragePolicy.REPLICATED);
    fs.createSnapshot("/exempt", "/exempt-saved");
    fs.delete("/exempt/keep", true);
    fs.create("/exempt/keep/newer");

    assertTrue(
        cluster.exits(5, "snapshot", "restore", "/exempt-saved").err().contains("would trim"));
    assertFalse(fs.exists("/exempt/keep/doc"));
    cluster.exits(0, "snapshot", "restore", "-f", "/exempt-saved");
    assertEquals(
        List.of(Retention.FOREVER, Optional.of(StoragePolicy.REPLICATED)),
        List.of(retentionAt("/exempt/keep/doc"), policyAt("/exempt/keep/doc")));
  }

  @Test
  void anUploadOverAnExemptFileIsExemptWhileItIsWritten() throws IOException {
    fs.create("/upload/kept");
    fs.setRetention("/upload", Retention.ofBytes(1L << 30));
    fs.setRetention("/upload/kept", Retention.FOREVER);
    String temporary = "/upload/.put-0000000000000001";
    List<Retention> observed = new ArrayList<>();
    // The sequence closes this stream when it gets there, after the bytes before it were written.
    InputStream end =
        new ByteArrayInputStream(new byte[0]) {
          @Override
          public void close() throws IOException {
            observed.add(retentionAt(temporary));
          }
        };

    fs.newFile("/upload/kept")
        .overwrite(true)
        .temporaryPath(temporary)
        .put(
            new SequenceInputStream(
                new ByteArrayInputStream(new byte[2 * Limits.SMALL_FILE_BYTES_MAX]), end));
    assertEquals(List.of(Retention.FOREVER), observed);
  }

  @Test
  void noCommandReplacesAFileWithItself() throws IOException {
    cluster.write("/self/log", "one");
    long id = fs.stat("/self/log").id();
    for (String same :
        List.of("/self/log", "//self/./log", "/self", "/self/", "oncefs:///self/log")) {
      cluster.exits(2, "cp", "-f", "/self/log", same);
      cluster.exits(2, "cp", "-f", "--no-clone", "/self/log", same);
      cluster.exits(0, "mv", "-f", "/self/log", same);
    }
    cluster.exits(2, "cp", "-rf", "/self/.", "/self");
    cluster.exits(2, "cp", "-rf", "/self", "/");
    cluster.exits(5, "clone", "/self/log", "/self/log");
    cluster.exits(0, "touch", "/self/log");
    cluster.exits(0, "touch", "-d", "@1", "/self/log");

    assertEquals(List.of(id, "one"), List.of(fs.stat("/self/log").id(), cluster.read("/self/log")));
  }

  @Test
  void aTreeGoesInsideAnExistingDirectoryUnlessItsContentsAreNamed() throws IOException {
    cluster.exits(0, "mkdir", "/inside", "/merged");

    totals(0, "put", tree, "/inside");
    totals(0, "put", tree, "/inside");
    totals(0, "cp", "/inside/tree/.", "/merged");

    assertEquals(List.of("tree"), names("/inside"));
    assertEquals(contents(tree), fetched("/merged"));
  }

  @Test
  void anIncompleteCopyIsContinuedAndItsTemporaryFilesAreRemoved() throws IOException {
    Path odd = Files.writeString(tree.resolve("line\nbreak"), "three");
    assertEquals(1, totals(2, "put", tree, "/again").get("failed").asInt());
    String marker =
        names("/again").stream().filter(each -> each.startsWith(".put-")).findAny().orElseThrow();
    cluster.write("/again/sub/" + marker.replaceFirst(".$", "1"), "half a file");
    fs.create("/again/sub/.put-0123456789abcdef");
    Files.move(odd, tree.resolve("renamed"));

    assertEquals(1, totals(0, "put", tree, "/again").get("copied").asInt());

    assertEquals(List.of(".hidden", "a b*[1].txt", "renamed", "sub"), names("/again"));
    assertEquals(List.of(".put-0123456789abcdef", "empty", "n".repeat(255)), names("/again/sub"));
    assertEquals(contents(tree), fetched("/again"));
  }

  @Test
  void aFileThatDiffersIsReplacedOnlyWithForce() throws IOException {
    totals(0, "put", tree, "/differs");
    Files.writeString(tree.resolve("a b*[1].txt"), "ONE\r\n");

    totals(5, "put", tree, "/differs");
    totals(5, "get", "/differs", tree);
    assertEquals("one\r\n", cluster.read("/differs/a b*[1].txt"));

    cluster.exits(0, "put", "-rf", tree + "/.", "/differs");
    assertEquals("ONE\r\n", cluster.read("/differs/a b*[1].txt"));
  }

  @Test
  void linksAreFollowedAndThoseThatLeadNowhereAreSkipped() throws IOException {
    Files.createSymbolicLink(tree.resolve("file"), Path.of("a b*[1].txt"));
    Files.createSymbolicLink(tree.resolve("dir"), Path.of("sub"));
    Files.createSymbolicLink(tree.resolve("broken"), Path.of("absent"));
    Files.createSymbolicLink(tree.resolve("loop"), Path.of("."));

    assertEquals(2, totals(0, "put", tree, "/links").get("skipped").asInt());

    assertEquals("one\r\n", cluster.read("/links/file"));
    assertEquals(names("/links/sub"), names("/links/dir"));
  }

  @Test
  void linksRoundTripIfTheyAreNotFollowed() throws IOException {
    Files.createSymbolicLink(tree.resolve("dir"), Path.of("sub"));
    Files.createSymbolicLink(tree.resolve("broken"), Path.of("../absent"));
    Path back = directory.resolve("back");

    for (int run = 0; run < 2; run++) {
      cluster.exits(0, "put", "-rP", tree.toString(), "/kept");
      totals(0, "get", "/kept", back);
    }

    assertEquals(Path.of("sub"), Files.readSymbolicLink(back.resolve("dir")));
    assertEquals(Path.of("../absent"), Files.readSymbolicLink(back.resolve("broken")));
    assertFalse(fs.exists("/kept/tree"));
  }

  @Test
  void getDoesNotWriteThroughALinkInTheTargetTree() throws IOException {
    cluster.write("/through/file", "new");
    cluster.write("/through/dir/outside", "new");
    Path outside = Files.writeString(directory.resolve("outside"), "old");
    Files.createSymbolicLink(tree.resolve("file"), outside);
    Files.createSymbolicLink(tree.resolve("dir"), directory);

    cluster.exits(5, "get", "-rf", "/through/.", tree.toString());

    assertEquals("old", Files.readString(outside));
    assertEquals("new", Files.readString(tree.resolve("file")));
  }

  @Test
  void aQuotaChargesACopiedFileAtItsLength() throws IOException {
    fs.mkdirs("/charged");
    fs.setQuota("/charged", QuotaInfo.UNLIMITED, 1L << 30);

    totals(0, "put", tree, "/charged");

    assertEquals(8, fs.quota("/charged").orElseThrow().bytes());
  }

  @Test
  void severalFilesGoIntoADirectory() throws IOException {
    String one = Files.writeString(directory.resolve("1.csv"), "1").toString();
    String two = Files.writeString(directory.resolve("2.csv"), "2").toString();
    cluster.exits(3, "put", one, two, "/several");
    fs.mkdirs("/several");

    cluster.exits(0, "put", one, two, "/several");
    cluster.exits(0, "get", "/several/*.csv", tree + "/sub/empty");

    assertEquals(Map.of("", "/", "1.csv", "1", "2.csv", "2"), contents(tree.resolve("sub/empty")));
  }

  @Test
  void cpRefusesWhatCoreutilsRefuses() throws IOException {
    cluster.write("/cp/d/f", "text");

    cluster.exits(2, "cp", "/cp/d", "/cp/e");
    cluster.exits(2, "cp", "-r", "/cp/d", "/cp/d/inner");
    cluster.exits(2, "cp", "-f", "/cp/d/f", "/cp/d");
    cluster.exits(3, "cp", "/cp/absent", "/cp/g");
    cluster.exits(0, "cp", "/cp/d/f", "/cp/d/f2");

    assertEquals(List.of("d"), names("/cp"));
    assertEquals(List.of("f", "f2"), names("/cp/d"));
    assertEquals("text", cluster.read("/cp/d/f2"));
  }

  @Test
  void smallFilesFitIntoAQuotaThatHasRoomForOnlyOneOpenChunk(@TempDir Path small)
      throws IOException {
    for (int i = 0; i < 8; i++) {
      Files.writeString(small.resolve("f" + i), "text");
    }
    cluster.fs().mkdirs("/limited");
    cluster.fs().setQuota("/limited", 100, 100_000);

    cluster.exits(0, "put", "-r", "--chunk-size", "64K", small.toString(), "/limited/t");

    cluster.exits(0, "put", "--chunk-size", "64K", small + "/f0", "/limited/t/single");

    assertEquals(9 * 4, cluster.fs().quota("/limited").orElseThrow().bytes());
  }

  @Test
  void aDirectoryThatOnlyHasTheSameNamesIsNotOverwritten(@TempDir Path other) throws IOException {
    cluster.write("/same-names/data.csv", "precious");
    Files.writeString(other.resolve("data.csv"), "other");

    cluster.exits(5, "put", "-r", "-f", other.toString(), "/same-names");
    assertEquals("precious", cluster.read("/same-names/data.csv"));

    cluster.exits(0, "put", "-r", "-f", other + "/.", "/same-names");
    assertEquals("other", cluster.read("/same-names/data.csv"));
  }

  @Test
  void aRepeatedPutUpdatesItsTargetAfterTheSourceHasChanged() throws IOException {
    totals(0, "put", tree, "/changed");
    Files.writeString(tree.resolve("new"), "three");
    assertEquals(1, totals(0, "put", tree, "/changed").get("copied").asInt());
    Files.writeString(tree.resolve("new"), "four");
    totals(5, "put", tree, "/changed");
    cluster.exits(0, "put", "-rf", tree.toString(), "/changed");
    assertEquals(contents(tree), fetched("/changed"));
  }

  @Test
  void aSecondCopyInsideAnEarlierOneIsReportedAndCanBeAvoided() throws IOException {
    cluster.write("/twice/old", "1");
    for (List<String> each :
        List.of(List.of("cp", "/twice-copy"), List.of("get", directory + "/copy"))) {
      String verb = each.get(0);
      totals(0, verb, "/twice", each.get(1));
      fs.create("/twice/" + verb);
      JsonNode exact = cluster.exits(0, verb, "-rT", "/twice", each.get(1), "-o", "json").json();
      assertEquals(1, exact.get("copied").asInt());
      fs.create("/twice/" + verb + "2");
      assertTrue(cluster.exits(0, verb, "-r", "/twice", each.get(1)).err().contains("add -T"));
    }
  }

  @Test
  void temporaryFilesDoNotStayInTheTrash() throws IOException {
    cluster.write("/temporary/f", "text");
    fs.mkdirs("/temporary/full");
    fs.setQuota("/temporary/full", QuotaInfo.UNLIMITED, 1);
    cluster.exits(6, "cp", "--no-clone", "/temporary/f", "/temporary/full");
    Path odd = Files.writeString(tree.resolve("line\nbreak"), "");
    totals(2, "put", tree, "/temporary/tree");
    Files.delete(odd);
    totals(0, "put", tree, "/temporary/tree");
    fs.create("/temporary/.put-0123456789abcdef");
    cluster.exits(0, "rm", "/temporary/.put-0123456789abcdef", "/temporary/f");

    List<String> trash = new ArrayList<>();
    fs.forEachDeleted("/temporary", each -> trash.add(each.path()));
    assertEquals(List.of("/temporary/f"), trash);
  }
}
