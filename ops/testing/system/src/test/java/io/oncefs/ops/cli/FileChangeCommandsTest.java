package io.oncefs.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.OnceFs;
import io.oncefs.client.Retention;
import io.oncefs.ops.testbed.Fsck;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change existing files, and how the other commands show the result. */
@Tag("long")
class FileChangeCommandsTest {
  @RegisterExtension private static final TestCluster cluster = new TestCluster(2);

  @TempDir private Path directory;
  private final OnceFs fs = cluster.fs();

  private static CommandResult exits(int exit, String line) {
    return cluster.exits(exit, line.split(" ", -1));
  }

  private static JsonNode json(String line) throws IOException {
    return exits(0, line + " -o json").json();
  }

  private String local(String content) throws IOException {
    return Files.writeString(directory.resolve("local"), content).toString();
  }

  @Test
  void truncateShortensAndARepeatedAppendSaysWhatWasCutOff() throws IOException {
    String append = "append /cut " + local("one\ntwo\n") + " --lines --writer w --sequence 1";
    exits(0, append);

    for (String bad : List.of("/cut 1K", "/cut", "/cut -1", "-s +1 /cut", "-s 1 /cut 2")) {
      exits(2, "truncate " + bad);
    }
    exits(0, "truncate /cut 6");
    exits(0, "truncate -s 4 /cut");

    assertTrue(exits(0, append).err().contains("1 duplicate was cut off"));
    assertEquals("one\n", cluster.read("/cut"));
  }

  @Test
  void aTrimmedFileBeginsAtItsFirstOffset() throws IOException {
    exits(0, "append /trim/f --replication 2 " + local("0123456789"));
    cluster.write("/trim-rest", "456789");
    exits(2, "trim /trim/f 11");

    exits(0, "trim /trim/f 4");

    assertEquals(4, json("stat /trim/f").get("firstOffset").asInt());
    assertEquals(4, json("ls -l /trim").at("/0/firstOffset").asInt());
    assertEquals(6, json("du /trim").at("/0/bytes").asInt());
    assertEquals(
        json("checksum /trim-rest").at("/0/sha256"), json("checksum /trim/f").at("/0/sha256"));
    assertTrue(exits(0, "get -r /trim " + directory).err().contains("begins at offset 4"));
    assertTrue(exits(0, "get /trim/f " + directory).err().contains("begins at offset 4"));
    assertEquals("", exits(0, "get /trim-rest " + directory).err());
    assertEquals(1, json("get -r /trim " + directory).get("unchanged").asInt());
    assertEquals("456789", Files.readString(directory.resolve("trim/f")));
    assertTrue(exits(0, "chunk ls /trim/f -o plain").out().contains("\t4\t6\tSEALED"));
    exits(3, "chunk locate /trim/f 3");
    Fsck.awaitClean("/trim", "--masters=" + cluster.masters());
  }

  @Test
  void clonesAndConcatenationsShareChunksWhichFsckReadsOnce() throws IOException {
    exits(0, "append /share/a " + local("older") + " --replication 2");
    exits(0, "append /share/b " + local("newer") + " --replication 2");

    exits(0, "clone /share/a /share/part-1");
    exits(0, "cp /share/a /share/part-2");
    exits(5, "clone /share/a /share/b");
    exits(2, "concat /share/b /share/b");
    exits(0, "concat /share/b /share/part-*");

    assertEquals("newerolderolder", cluster.read("/share/b"));
    assertEquals(List.of("0", "5", "10"), json("chunk ls /share/b").findValuesAsText("start"));
    String summary = Fsck.awaitClean("/share", "--masters=" + cluster.masters()).err();
    assertTrue(summary.contains("2 files, 2 sealed chunks, 4 replicas read"), summary);
  }

  @Test
  void aSnapshotIsReadOnlyAndRestoresToTheOriginalPaths() throws IOException {
    cluster.write("/live/d/a", "a");
    cluster.write("/live/b", "b");
    exits(0, "snapshot create /live /snap");
    exits(0, "rm -rf /live/d");
    cluster.write("/live/b", "2");

    assertEquals(List.of("/live"), json("snapshot ls").findValuesAsText("source"));
    exits(4, "append /snap/b " + local("x"));
    exits(4, "rm -rf /snap");
    exits(2, "snapshot restore /live/b");
    exits(0, "snapshot restore /snap/b /live/old");
    exits(5, "snapshot restore /snap");
    assertEquals("b2", cluster.read("/live/b"));
    exits(0, "snapshot restore -f /snap");
    exits(0, "snapshot delete /snap");

    assertEquals(
        "abb", cluster.read("/live/d/a") + cluster.read("/live/b") + cluster.read("/live/old"));
    assertFalse(fs.exists("/snap"));
  }

  @Test
  void aFinishedFileRefusesAppends() throws IOException {
    cluster.write("/final", "body ");

    exits(0, "finish /final --append " + local("end"));

    exits(5, "append /final " + local("more"));
    exits(5, "truncate /final 0");
    assertTrue(json("stat /final").get("finished").asBoolean());
    assertEquals("body end", cluster.read("/final"));
  }

  @Test
  void attributesHoldTextOrBytes() throws IOException {
    exits(0, "put " + local("x") + " /attr --attr a=1=2 --attr gone=");
    exits(
        0, "attr set /attr b --file " + Files.write(directory.resolve("binary"), new byte[] {-1}));
    exits(0, "attr set /attr c text");
    exits(0, "attr rm /attr gone");

    exits(3, "attr get /attr gone");
    exits(2, "attr set /attr big " + "x".repeat(70_000));
    assertEquals(List.of("1=2", "/w==", "text"), json("attr ls /attr").findValuesAsText("value"));
  }

  @Test
  void touchSetsATime() throws IOException {
    for (String time :
        List.of("2027-01-31T12:00:00Z", "2027-01-31 13:00:00 +0100", "@1801396800")) {
      cluster.exits(0, "touch", "-d", time, "/time");
      assertEquals("2027-01-31T12:00:00Z", json("stat /time").get("modified").asText(), time);
      exits(0, "touch -d 2001-02-03 /time");
    }
    exits(2, "touch -d 01/02/2027 /time/new");
    exits(0, "touch -c /never");
    assertFalse(fs.exists("/never"));
  }

  @Test
  void aQuotaRefusesMoreAndServesDu() throws IOException {
    fs.mkdirs("/quota/d");
    exits(0, "quota set /quota --names 2");
    exits(0, "quota set /quota --bytes 1M");
    exits(0, "append /quota/d/f --chunk-size 64K " + local("text"));

    exits(6, "touch /quota/g");
    assertEquals(
        "2\t2\t65536\t1048576\t/quota\n", exits(0, "quota show /quota/d/f -o plain").out());
    assertEquals(65_536, json("du /quota").at("/0/bytes").asInt());
    assertEquals(4, json("du --walk /quota").at("/0/bytes").asInt());

    exits(0, "quota clear /quota");
    exits(0, "touch /quota/g");
  }

  @Test
  void retentionIsInheritedAndNeedsUnits() throws IOException {
    fs.create("/kept/f");
    for (String bad : List.of("", " --max-age 7", " --max-size 0", " --forever --max-age 1d")) {
      exits(2, "retention set /kept" + bad);
    }
    exits(0, "retention set /kept --max-age 7d --max-size 1.5G");
    exits(0, "retention set /kept/f --forever");
    assertTrue(json("retention show /kept/f").get("maxBytes").isNull());

    exits(0, "retention clear /kept/f");

    assertEquals(
        """
        path\t/kept/f
        maxAgeMs\t604800000
        maxBytes\t1610612736
        setAt\t/kept
        deletesEmptied\tfalse
        """,
        exits(0, "retention show /kept/f -o plain").out());
  }

  @Test
  void setrepWalksDirectoriesAndWaits() throws IOException {
    exits(0, "append /rep/d/f --replication 1 " + local("text"));

    exits(2, "setrep 0 /rep");
    exits(0, "setrep -w 2 /rep");

    assertEquals(2, fs.locations("/rep/d/f", 0, 1).get(0).servers().size());
    exits(10, "setrep -w --timeout 0 3 /rep");
  }

  @Test
  void changesCanDependOnIdAndLength() throws IOException {
    exits(3, "append --no-create /if/old " + local("old"));
    exits(0, "append --if-length 0 /if/old " + local("old"));
    exits(5, "append --if-length 0 /if/old " + local("again"));
    cluster.write("/if/new", "newer");
    long old = json("stat /if/old").get("id").asLong();
    long newer = fs.stat("/if/new").id();

    exits(5, "mv /if/new /if/old --if-length 2 --if-id " + old);
    exits(0, "mv /if/new /if/old --if-length 3 --if-id " + old);
    assertEquals("/if/old", json("stat --id " + newer).get("path").asText());

    exits(5, "rm -f /if/old --if-id " + old);
    exits(0, "rm /if/old --if-length 5");
    assertEquals(List.of(), fs.list("/if"));
  }

  @Test
  void aDroppedRetentionLimitIsReportedWithTheCommandThatBringsItBack() throws IOException {
    fs.create("/limits/f");
    assertEquals(
        "/limits: maximum age 7 days\n", exits(0, "retention set /limits --max-age 1w").err());
    String warning = exits(0, "retention set /limits --max-size 1gb").err();
    assertTrue(warning.contains("retention set --merge /limits --max-age 7d"), warning);
    String merged = exits(0, "retention set --merge /limits --max-age 7d").err();
    assertTrue(merged.matches("/limits: maximum age 7 days, maximum size .+\n"), merged);
    assertEquals(
        new Retention(Duration.ofDays(7), 1_000_000_000),
        fs.retention("/limits").orElseThrow().retention());
    assertTrue(
        exits(0, "retention clear /limits/f").err().contains("retention of /limits applies"));
  }
}
