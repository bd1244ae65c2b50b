package io.oncefs.ops.api;

import static io.oncefs.ops.testbed.Contents.CHUNK;
import static io.oncefs.ops.testbed.Contents.SMALL_CHUNKS;
import static io.oncefs.ops.testbed.Contents.createFile;
import static io.oncefs.ops.testbed.Contents.random;
import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.FileFinished;
import io.oncefs.client.FileInfo;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.RecordTrimmed;
import io.oncefs.client.Resolution;
import io.oncefs.client.Retention;
import io.oncefs.client.SequenceReused;
import io.oncefs.client.SnapshotInfo;
import io.oncefs.client.Trimmed;
import io.oncefs.client.Truncated;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Truncate, trim, concat, clone, finish and snapshots, through the public API. */
@Timeout(60)
@Tag("long")
class FileEditsTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(3);

  private final OnceFs fs = CLUSTER.fs();

  @Test
  void aTruncatedFileGrowsFromItsNewEnd() throws Exception {
    byte[] content = random(2 * CHUNK + 100);
    createFile(fs, "/truncate/f", content);

    assertEquals(CHUNK + 7, fs.truncate("/truncate/f", CHUNK + 7).length());
    assertEquals(CHUNK + 7, fs.append("/truncate/f", new byte[3]).offset());

    assertArrayEquals(
        Arrays.copyOf(Arrays.copyOf(content, CHUNK + 7), CHUNK + 10), read(fs, "/truncate/f"));
    assertEquals(0, fs.truncate("/truncate/f", 0).length());
    assertEquals("", text(fs, "/truncate/f"));
  }

  @Test
  void aRecordThatWasCutOffIsNotAppendedAgain() throws Exception {
    try (Appender writer = fs.appender("/cut").writer("w").open()) {
      writer.append(1, utf8("aaa"));
      writer.append(2, utf8("bbb"));
      writer.append(3, utf8("ccc"));
      fs.truncate("/cut", 4);

      assertEquals(new AppendResult(0, 3, 1, true, false), writer.append(1, utf8("aaa")));
      assertEquals(new AppendResult(3, 3, 2, true, true), writer.append(2, utf8("bbb")));
      assertEquals(new AppendResult(4, 6, 4, false, false), writer.append(4, utf8("dddddd")));
    }
    try (OnceFs other = OnceFs.connect(CLUSTER.masters());
        Appender reopened = other.appender("/cut").writer("w").open()) {
      assertEquals(4, reopened.lastSequence());
      assertEquals(new AppendResult(6, 3, 3, true, true), reopened.append(3, utf8("ccc")));
      assertEquals(new AppendResult(4, 6, 4, true, false), reopened.append(4, utf8("dddddd")));
      assertEquals(new Resolution.Committed(6, 3, true), reopened.resolve(3));
      assertThrows(SequenceReused.class, () -> reopened.append(3, utf8("xxx")));
    }
    assertEquals("aaabdddddd", text(fs, "/cut"));
  }

  @Test
  void aTailerPastACutFailsAndOneBeforeItContinues() throws Exception {
    createFile(fs, "/tailed", "0123456789");
    try (OnceFs other = OnceFs.connect(CLUSTER.masters());
        InputStream past = other.tail("/tailed", 0);
        ReadChannel channel = fs.channel("/tailed")) {
      assertEquals(10, past.readNBytes(10).length);
      assertEquals(10, channel.size());
      FutureTask<Integer> blocked = inBackground(past::read);

      fs.truncate("/tailed", 4);
      try (InputStream before = other.tail("/tailed", 2)) {
        fs.append("/tailed", utf8("abcdefghijkl"));
        assertArrayEquals(utf8("23abcdefghijkl"), before.readNBytes(14));
      }

      Throwable failure = assertThrows(ExecutionException.class, blocked::get).getCause();
      assertEquals(4, assertInstanceOf(Truncated.class, failure).length());
      assertThrows(Truncated.class, () -> channel.read(ByteBuffer.allocate(4), 5));
    }
  }

  @Test
  void trimKeepsOffsets() throws Exception {
    byte[] content = random(2 * CHUNK + 100);
    int first = CHUNK + 5;
    createFile(fs, "/trim/f", content);
    try (ReadChannel earlier = fs.channel("/trim/f")) {
      assertEquals(first, fs.trim("/trim/f", first).firstOffset());
      assertEquals(
          first,
          assertThrows(Trimmed.class, () -> earlier.read(ByteBuffer.allocate(1))).firstOffset());
    }

    assertEquals(first, fs.trim("/trim/f", 3).firstOffset());
    assertEquals(first, fs.list("/trim").get(0).firstOffset());
    assertEquals(content.length, fs.stat("/trim/f").length());
    assertArrayEquals(Arrays.copyOfRange(content, first, content.length), read(fs, "/trim/f"));
    try (ReadChannel channel = fs.channel("/trim/f");
        InputStream in = fs.open("/trim/f")) {
      assertEquals(first, channel.position());
      assertEquals(CHUNK, in.skip(CHUNK));
      assertEquals(content[first + CHUNK] & 0xFF, in.read());
    }
    try (InputStream tail = fs.tail("/trim/f", first - 1)) {
      assertEquals(first, assertThrows(Trimmed.class, tail::read).firstOffset());
    }

    fs.trim("/trim/f", content.length);
    assertEquals("", text(fs, "/trim/f"));
    assertEquals(content.length, fs.append("/trim/f", utf8("more")).offset());
    assertEquals("more", text(fs, "/trim/f"));
  }

  @Test
  void aRecordWhoseChunkWasFreedIsNotAppendedAgain() throws Exception {
    fs.create("/freed", SMALL_CHUNKS);
    byte[] record = random(CHUNK);
    try (Appender writer = fs.appender("/freed").writer("w").open()) {
      for (int sequence = 1; sequence <= 6; sequence++) {
        writer.append(sequence, record);
        Contents.seal(fs, "/freed");
      }
    }
    fs.trim("/freed", 2L * CHUNK);
    try (Appender reopened = fs.appender("/freed").writer("w").open()) {
      assertEquals(
          1, assertThrows(RecordTrimmed.class, () -> reopened.append(1, record)).sequence());
      assertEquals(new AppendResult(2L * CHUNK, CHUNK, 3, true, false), reopened.append(3, record));

      fs.truncate("/freed", 3L * CHUNK);
      AppendResult cut = reopened.append(4, record);
      assertTrue(cut.duplicate() && cut.truncated(), cut.toString());
      assertEquals(3L * CHUNK, reopened.append(7, utf8("x")).offset());
    }
    assertEquals(3L * CHUNK + 1, fs.length("/freed"));
  }

  @Test
  void concatMovesTheReadableBytesOfSourcesOfAnyLength() throws Exception {
    createFile(fs, "/concat/older", "--older");
    createFile(fs, "/concat/target", "target");
    createFile(fs, "/concat/empty", "");
    fs.append("/concat/shared", utf8("shared"));
    fs.trim("/concat/older", 2);

    FileInfo joined =
        fs.concat("/concat/target", List.of("/concat/shared", "/concat/empty", "/concat/older"));

    assertEquals(17, joined.length());
    assertEquals(List.of("target"), fs.list("/concat").stream().map(FileInfo::name).toList());
    assertEquals(17, fs.append("/concat/target", utf8("!")).offset());
    assertEquals(0, fs.append("/concat/shared", utf8("a new file")).offset());
    assertEquals("targetsharedolder!", text(fs, "/concat/target"));
    assertEquals(
        List.of(0L, 6L, 12L, 17L),
        fs.locations("/concat/target", 0, 99).stream().map(ChunkLocation::offset).toList());
  }

  @Test
  void aCloneIsIndependentAndHasNoWriters() throws Exception {
    try (Appender writer = fs.appender("/clone/from").writer("w").open()) {
      writer.append(1, utf8("both"));
      fs.setAttribute("/clone/from", "owner", utf8("ops"));

      assertEquals(4, fs.clone("/clone/from", "/clone/to").length());
      writer.append(2, utf8(" from"));
    }
    try (Appender sameName = fs.appender("/clone/to").writer("w").open()) {
      assertEquals(0, sameName.lastSequence());
      assertEquals(new AppendResult(4, 3, 1, false, false), sameName.append(1, utf8(" to")));
    }

    assertEquals("both from", text(fs, "/clone/from"));
    assertEquals("both to", text(fs, "/clone/to"));
    assertArrayEquals(utf8("ops"), fs.attributes("/clone/to").get("owner"));
  }

  @Test
  void aFinishedFileRefusesAppendsButAnswersDuplicates() throws Exception {
    try (Appender writer = fs.appender("/final").writer("w").open()) {
      writer.append(1, utf8("one"));
      writer.append(2, utf8("two"));
      fs.append("/final", utf8("!"));

      assertTrue(fs.finish("/final").finished());

      assertEquals(new AppendResult(3, 3, 2, true, false), writer.append(2, utf8("two")));
      assertThrows(FileFinished.class, () -> writer.append(3, utf8("three")));
    }
    try (OnceFs other = OnceFs.connect(CLUSTER.masters());
        Appender reopened = other.appender("/final").writer("w").open()) {
      assertEquals(2, reopened.lastSequence());
      assertEquals(new AppendResult(0, 3, 1, true, false), reopened.append(1, utf8("one")));
      assertEquals(new Resolution.Committed(3, 3, false), reopened.resolve(2));
      assertEquals(new Resolution.Never(), reopened.resolve(3));
      assertThrows(FileFinished.class, () -> reopened.append(3, utf8("three")));
    }
    assertThrows(FileFinished.class, () -> fs.append("/final", utf8("x")));
    assertThrows(FileFinished.class, () -> fs.appender("/final").writer("unknown").open());
    assertThrows(FileFinished.class, () -> fs.truncate("/final", 1));
    assertThrows(FileFinished.class, () -> fs.finish("/final", utf8("x")));
    createFile(fs, "/final-source", "x");
    assertThrows(FileFinished.class, () -> fs.concat("/final", List.of("/final-source")));
    assertEquals(7, fs.finish("/final").length());
    assertEquals("onetwo!", text(fs, "/final"));
    assertEquals("x", text(fs, "/final-source"));
  }

  @Test
  void aTailerEndsAfterTheLastBytesOfAFinishedFile() throws Exception {
    createFile(fs, "/last/f", "body ");
    try (OnceFs other = OnceFs.connect(CLUSTER.masters());
        InputStream tail = other.tail("/last/f", 0)) {
      assertEquals(5, tail.readNBytes(5).length);
      FutureTask<byte[]> rest = inBackground(tail::readAllBytes);

      assertEquals(8, fs.finish("/last/f", utf8("end")).length());

      assertArrayEquals(utf8("end"), rest.get());
      assertEquals(-1, tail.read());
    }
    try (InputStream atTheEnd = fs.tail("/last/f", 8)) {
      assertEquals(-1, atTheEnd.read());
    }
    assertEquals(Optional.empty(), fs.retention("/last/f"));
    assertEquals(List.of("f"), fs.list("/last").stream().map(FileInfo::name).toList());
  }

  @Test
  void anEmptyFileCanBeFinished() throws Exception {
    fs.create("/empty");
    try (InputStream tail = fs.tail("/empty", 0)) {
      assertTrue(fs.finish("/empty", new byte[0]).finished());
      assertEquals(-1, tail.read());
    }
    assertThrows(FileFinished.class, () -> fs.appender("/empty").writer("w").open());
  }

  @Test
  void aSnapshotKeepsATreeAndRestoresAFileByCloning() throws Exception {
    createFile(fs, "/live/dir/a", "first");
    createFile(fs, "/live/b", "second");
    fs.mkdirs("/snapshots");

    SnapshotInfo taken = fs.createSnapshot("/live", "/snapshots/one");
    fs.append("/live/b", utf8(" and more"));
    fs.delete("/live/dir", true);
    fs.emptyTrash("/live");

    assertEquals(new SnapshotInfo("/snapshots/one", "/live", taken.createdMillis(), true), taken);
    assertTrue(fs.snapshots().contains(taken));
    assertEquals("second", text(fs, "/snapshots/one/b"));
    assertTrue(fs.stat("/snapshots/one/b").inSnapshot());
    try (InputStream tail = fs.tail("/snapshots/one/b", 0)) {
      assertArrayEquals(utf8("second"), tail.readAllBytes());
    }

    assertFalse(fs.clone("/snapshots/one/dir/a", "/live/a").finished());
    fs.deleteSnapshot("/snapshots/one");
    fs.append("/live/a", utf8(" again"));
    assertEquals("first again", text(fs, "/live/a"));
    assertFalse(fs.exists("/snapshots/one"));
    assertFalse(fs.snapshots().contains(taken));
  }

  @Test
  void aSnapshotRefusesEveryChange() throws Exception {
    createFile(fs, "/source/f", "kept");
    fs.createSnapshot("/source", "/frozen");
    FileInfo before = fs.stat("/frozen/f");

    for (Executable change :
        List.<Executable>of(
            () -> fs.append("/frozen/f", utf8("x")),
            () -> fs.append("/frozen/new", utf8("x")),
            () -> fs.appender("/frozen/f").writer("w").open(),
            () -> fs.create("/frozen/new"),
            () -> fs.newFile("/frozen/f").overwrite(true).put(InputStream.nullInputStream()),
            () -> fs.mkdir("/frozen/new"),
            () -> fs.rename("/frozen/f", "/source/g"),
            () -> fs.replace("/source/f", "/frozen/f"),
            () -> fs.delete("/frozen/f", false),
            () -> fs.delete("/frozen", true),
            () -> fs.touch("/frozen/f"),
            () -> fs.truncate("/frozen/f", 0),
            () -> fs.trim("/frozen/f", 1),
            () -> fs.concat("/frozen/f", List.of("/source/f")),
            () -> fs.concat("/source/f", List.of("/frozen/f")),
            () -> fs.clone("/source/f", "/frozen/new"),
            () -> fs.finish("/frozen/f"),
            () -> fs.finish("/frozen/f", utf8("x")),
            () -> fs.createSnapshot("/source", "/frozen/new"),
            () -> fs.setAttribute("/frozen/f", "a", utf8("x")),
            () -> fs.setModifiedTime("/frozen/f", 1),
            () -> fs.setReplication("/frozen/f", 1, 1),
            () -> fs.setRetention("/frozen", Retention.ofBytes(1)),
            () -> fs.setQuota("/frozen", 1, 1))) {
      String message = assertThrows(ReadOnly.class, change).getMessage();
      assertFalse(message.contains(".put-"), message);
    }

    assertEquals(List.of(before), fs.list("/frozen"));
    assertEquals("kept", text(fs, "/frozen/f"));
    assertEquals("kept", text(fs, "/source/f"));
  }

  @Test
  void badInputGetsATypedErrorAndChangesNothing() throws Exception {
    createFile(fs, "/bad/f", "0123456789");
    createFile(fs, "/bad/g", "g");
    fs.trim("/bad/f", 2);

    for (Executable call :
        List.<Executable>of(
            () -> fs.truncate("/bad/f", 11),
            () -> fs.truncate("/bad/f", 1),
            () -> fs.truncate("/bad/f", -1),
            () -> fs.truncate("bad/f", 3),
            () -> fs.trim("/bad/f", Long.MAX_VALUE),
            () -> fs.trim("/bad/f", -1),
            () -> fs.concat("/bad/f", List.of("/bad/f")),
            () -> fs.concat("/bad/f", List.of("/bad/g", "/bad/g")),
            () -> fs.concat("/bad/f", List.of()),
            () -> fs.clone("/bad/f", "/bad/\uD800"),
            () -> fs.deleteSnapshot("/bad"),
            () -> fs.deleteSnapshot("/"),
            () -> fs.locations("/bad/f", -1, 1))) {
      assertThrows(InvalidArgument.class, call);
    }
    for (Executable call :
        List.<Executable>of(
            () -> fs.truncate("/bad/none", 0),
            () -> fs.trim("/bad/none", 0),
            () -> fs.concat("/bad/f", List.of("/bad/g", "/bad/none")),
            () -> fs.clone("/bad/none", "/bad/h"),
            () -> fs.clone("/bad/f", "/bad/none/h"),
            () -> fs.finish("/bad/none", utf8("x")),
            () -> fs.createSnapshot("/bad/none", "/bad/h"),
            () -> fs.deleteSnapshot("/bad/none"))) {
      assertThrows(NotFound.class, call);
    }
    for (Executable call :
        List.<Executable>of(
            () -> fs.truncate("/bad", 0),
            () -> fs.trim("/", 0),
            () -> fs.concat("/bad/f", List.of("/bad")),
            () -> fs.clone("/bad", "/bad/h"),
            () -> fs.finish("/bad"),
            () -> fs.locations("/bad", 0, 1))) {
      assertThrows(IsADirectory.class, call);
    }
    assertThrows(AlreadyExists.class, () -> fs.clone("/bad/f", "/bad/g"));
    assertThrows(AlreadyExists.class, () -> fs.createSnapshot("/bad", "/bad/g"));
    assertThrows(NotADirectory.class, () -> fs.createSnapshot("/bad/f", "/bad/h"));
    assertThrows(
        LimitExceeded.class, () -> fs.concat("/bad/f", Collections.nCopies(10_001, "/bad/g")));

    assertEquals(List.of("f", "g"), fs.list("/bad").stream().map(FileInfo::name).toList());
    assertEquals("23456789", text(fs, "/bad/f"));
    assertEquals("g", text(fs, "/bad/g"));
  }

  private static <T> FutureTask<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }
}
