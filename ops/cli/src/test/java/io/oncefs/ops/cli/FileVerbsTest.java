package io.oncefs.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.common.FileId;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.cluster.JavaCommand;
import io.oncefs.protocol.ChunkInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The verbs for files, against a cluster that can append. */
class FileVerbsTest {
  @RegisterExtension private static final SharedCluster cluster = new SharedCluster(2);
  @TempDir private Path directory;
  private final OnceFs fs = cluster.fs();

  private String local(String content) throws IOException {
    return Files.writeString(directory.resolve("local"), content).toString();
  }

  private String content(String path) throws IOException {
    try (InputStream in = fs.open(path)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private List<String> names(String path) throws IOException {
    return fs.list(path).stream().map(FileInfo::name).toList();
  }

  @Test
  void putWithForceTakesThePlaceOfTheOldFileWhichCanBeTakenBack() throws Exception {
    fs.mkdirs("/put");
    assertEquals(0, cluster.run("put", local("old"), "/put/f").exit());
    Ran forced = cluster.run("put", "--force", local("new"), "/put/f");
    assertEquals(0, forced.exit(), forced.err());
    assertEquals("new", content("/put/f"));
    assertEquals(List.of("f"), names("/put"));
    assertEquals(0, cluster.run("undelete", "/put/f", "--to", "/put/old").exit());
    assertEquals("old", content("/put/old"));
  }

  @Test
  void putLeavesNothingBehindWhenItFails() throws Exception {
    String source = local("x");
    String name = Path.of(source).getFileName().toString();
    fs.mkdirs("/failed/directory/" + name);
    Ran onto = cluster.run("put", "--force", source, "/failed/directory");
    assertEquals(2, onto.exit(), onto.err());
    assertEquals(List.of(name), names("/failed/directory"));
  }

  /** It may be fetched to the same place by another command at the same time. */
  @Test
  void getTouchesNobodyElsesPart() throws Exception {
    fs.append("/get", "new".getBytes(UTF_8));
    Path target = directory.resolve("got");
    Path others = Files.writeString(directory.resolve("got.oncefs-part"), "another's");
    Ran fetched = cluster.run("get", "/get", target.toString());
    assertEquals(0, fetched.exit(), fetched.err());
    assertEquals("new", Files.readString(target));
    assertEquals("another's", Files.readString(others));
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(), left.filter(each -> each.toString().endsWith(".part")).toList());
    }
  }

  @Test
  void getFetchesAFileWhoseNameIsAsLongAsNamesMayBe() throws Exception {
    String name = "n".repeat(255);
    fs.append("/" + name, "x".getBytes(UTF_8));
    Ran fetched = cluster.run("get", "/" + name, directory.resolve(name).toString());
    assertEquals(0, fetched.exit(), fetched.err());
    assertEquals("x", Files.readString(directory.resolve(name)));
  }

  @Test
  void undeleteListsWhatCanBeTakenBack() throws Exception {
    fs.create("/gone/f");
    fs.delete("/gone/f", false);
    fs.delete("/gone", false);
    Ran listed = cluster.run("undelete", "--list", "-o", "plain");
    assertEquals(0, listed.exit(), listed.err());
    List<String> gone = listed.out().lines().filter(each -> each.startsWith("/gone")).toList();
    assertEquals(2, gone.size(), listed.out());
    assertTrue(gone.get(0).startsWith("/gone\tdirectory\t0\t"), listed.out());
    assertTrue(gone.get(1).startsWith("/gone/f\tfile\t0\t"), listed.out());
  }

  @Test
  void getWritesToADeviceAndDoesNotReplaceIt() throws Exception {
    fs.append("/to-null", "x".getBytes(UTF_8));
    Path link = Files.createSymbolicLink(directory.resolve("null"), Path.of("/dev/null"));
    Ran fetched = cluster.run("get", "--force", "/to-null", link.toString());
    assertEquals(0, fetched.exit(), fetched.err());
    assertTrue(Files.isSymbolicLink(link));
  }

  @Test
  void getReplacesWhatALinkLeadsToAndKeepsItPrivate() throws Exception {
    fs.append("/secret", "new".getBytes(UTF_8));
    Path file = Path.of(local("old"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), file.getFileName());
    Ran fetched = cluster.run("get", "--force", "/secret", link.toString());
    assertEquals(0, fetched.exit(), fetched.err());
    assertTrue(Files.isSymbolicLink(link));
    assertEquals("new", Files.readString(file));
    assertEquals("r--r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

    Files.delete(file);
    assertEquals(5, cluster.run("get", "--force", "/secret", link.toString()).exit());
    assertTrue(Files.isSymbolicLink(link));
  }

  /** Into a pipe, from a process of its own: the standard output of this one is not a test's. */
  @Test
  void getToStandardOutputByAnotherNameWritesNothingButTheFile() throws Exception {
    fs.append("/piped", "data".getBytes(UTF_8));
    List<String> line = List.of("get", "/piped", "/dev/fd/1", "--masters", cluster.masters());
    Path err = directory.resolve("err");
    Process get =
        new ProcessBuilder(JavaCommand.sameClassPath("256m", line))
            .redirectError(err.toFile())
            .start();
    String out = new String(get.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, get.waitFor(), Files.readString(err));
    assertEquals("data", out);
  }

  @Test
  void moveReplacesOnlyWithForceAndNeverADirectory() throws Exception {
    fs.mkdirs("/mv/d/a");
    fs.append("/mv/a", "a".getBytes(UTF_8));
    fs.append("/mv/b", "b".getBytes(UTF_8));
    assertEquals(5, cluster.run("mv", "/mv/a", "/mv/b").exit());
    assertEquals(2, cluster.run("mv", "-f", "/mv/a", "/mv/d").exit());
    assertEquals(0, cluster.run("mv", "-f", "/mv/a", "/mv/b").exit());
    assertEquals("a", content("/mv/b"));
    assertEquals(List.of("b", "d"), names("/mv"));
  }

  @Test
  void noTreeIsMovedToWherePathsDoNotLead() throws Exception {
    fs.mkdirs("/deep" + "/d".repeat(250));
    fs.mkdirs("/down" + "/d".repeat(10));
    Ran refused = cluster.run("mv", "/deep", "/down" + "/d".repeat(10) + "/deep");
    assertEquals(2, refused.exit(), refused.err());
    assertTrue(refused.err().contains("256 components"), refused.err());
    assertEquals(0, cluster.run("du", "/deep").exit());
    assertEquals(0, cluster.run("rm", "-r", "--yes", "/deep").exit());
    assertFalse(fs.exists("/deep"));
  }

  @Test
  void rowsOfWhatWasAppendedAreThereThoughALaterLineFails() throws Exception {
    String[] line = {
      "append",
      "/j",
      local("one\ntwo\n"),
      "--lines",
      "--writer",
      "me",
      "--sequence",
      "1",
      "-o",
      "json"
    };
    Ran first = cluster.run(line);
    assertEquals(0, first.exit(), first.err());
    assertEquals(2, first.out().lines().count(), first.out());
    local("one\nTWO\n");
    Ran second = cluster.run(line);
    assertEquals(5, second.exit(), second.err());
    JsonNode row = new ObjectMapper().readTree(second.out());
    assertEquals(1, row.get("sequence").asLong());
    assertTrue(row.get("duplicate").asBoolean(), second.out());
    assertEquals(1, second.out().lines().count(), second.out());
  }

  @Test
  void nothingNewIsAppendedBehindARepetitionThatIsRefused() throws Exception {
    String[] line = {
      "append",
      "/k",
      local("one\ntwo\n"),
      "--lines",
      "--writer",
      "me",
      "--sequence",
      "2",
      "-o",
      "json"
    };
    assertEquals(0, cluster.run(line).exit());
    local("other\ntwo\n" + "new\n".repeat(2_000));
    Ran second = cluster.run(line);
    assertEquals(5, second.exit(), second.err());
    assertEquals("one\ntwo\n", content("/k"));
    JsonNode row = new ObjectMapper().readTree(second.out());
    assertEquals(3, row.path("sequence").asLong(), "what is there is told");
  }

  @Test
  void aLineThatStillGrowsIsLeftForTheNextRun() throws Exception {
    String[] line = {
      "append", "/grows", local("one\ntw"), "--lines", "--writer", "me", "--sequence", "1"
    };
    Ran early = cluster.run(line);
    assertEquals(5, early.exit(), early.err());
    assertTrue(early.err().contains("line 2 has no newline yet: not appended"), early.err());
    assertEquals("one\n", content("/grows"));
    local("one\ntwo\nthree\n");
    Ran later = cluster.run(line);
    assertEquals(0, later.exit(), later.err());
    assertEquals("one\ntwo\nthree\n", content("/grows"));
  }

  @Test
  void nothingTakesNoSequence() throws Exception {
    String[] line = {"append", "/late", local(""), "--writer", "me", "--sequence", "1"};
    Ran early = cluster.run(line);
    assertEquals(5, early.exit(), early.err());
    assertFalse(fs.exists("/late"));
    local("here");
    assertEquals(0, cluster.run(line).exit());
    assertEquals("here", content("/late"));
  }

  /** To open a writer ends the incarnation of it that is at work. */
  @Test
  void aLineThatIsRefusedTakesNoWriterOver() throws Exception {
    try (Appender running = fs.appender("/job").writer("job").open()) {
      running.append("a".getBytes(UTF_8));
      Ran refused = cluster.run("append", "/job", local("b"), "--writer", "job", "--sequence", "0");
      assertEquals(2, refused.exit(), refused.err());
      running.append("c".getBytes(UTF_8));
    }
    assertEquals("ac", content("/job"));
  }

  @Test
  void fsckSaysHowManyChunksItPassedOver() throws Exception {
    fs.append("/growing/f", "a".getBytes(UTF_8));
    Ran fsck = cluster.run("fsck", "/growing");
    assertEquals(0, fsck.exit(), fsck.err());
    assertTrue(fsck.err().contains("0 replicas read, 1 open chunk skipped"), fsck.err());
  }

  /** It goes through a tree for hours, and some file of it is always deleted meanwhile. */
  @Test
  void theChunksOfAFileThatWasJustDeletedAreListedOn() throws Exception {
    fs.append("/doomed", "a".getBytes(UTF_8));
    try (ChunkInspector inquiry = ChunkInspector.connect(List.of(cluster.masters()))) {
      FileId file = inquiry.stat("/doomed").file();
      fs.delete("/doomed", false);
      List<ChunkInfo> chunks = new ArrayList<>();
      inquiry.forEachChunk(file, chunks::add);
      assertEquals(1, chunks.size());
    }
  }

  @Test
  void nextLinesCanBeRunAsTheyStand() throws Exception {
    fs.mkdirs("/two words");
    Ran asked = cluster.run("rm", "-r", "/two words");
    assertTrue(asked.err().contains("oncefs rm -r --yes '/two words'"), asked.err());
  }

  @Test
  void howManyAppendsARepetitionWouldMakeTwiceIsSaid() throws Exception {
    String lines = local("one\ntwo\n" + "x".repeat((8 << 20) + 1));
    Ran cut = cluster.run("append", "--lines", "--writer", "me", "/cut", lines);
    assertEquals(2, cut.exit(), cut.err());
    assertTrue(cut.err().contains("line 3 is longer than"), cut.err());
    assertTrue(cut.err().contains("committed: 2; without --sequence"), cut.err());
  }

  @Test
  void whatOneAppendCannotHoldLeavesNoEmptyFile() throws Exception {
    String big = Files.write(directory.resolve("big"), new byte[(8 << 20) + 1]).toString();
    assertEquals(2, cluster.run("append", "/too-big", big).exit());
    assertEquals(2, cluster.run("append", "--lines", "/too-big", big).exit());
    assertFalse(fs.exists("/too-big"));
  }
}
