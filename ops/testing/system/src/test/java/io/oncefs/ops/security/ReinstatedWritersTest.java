package io.oncefs.ops.security;

import static io.oncefs.ops.testbed.Contents.eventually;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.client.SequenceReused;
import io.oncefs.client.Transaction;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A file that comes back from a snapshot continues its writers, also for an ordinary user. */
@Tag("long")
class ReinstatedWritersTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static OnceFs fs;

  private String root;
  private String log;

  @BeforeAll
  static void addUser() throws IOException {
    fs = CLUSTER.user("alice");
    CLUSTER.give("/home", "alice", SecureCluster.mode("755"));
  }

  @BeforeEach
  void createLog(TestInfo test) throws IOException {
    root = "/home/" + test.getTestMethod().orElseThrow().getName();
    log = root + "/logs/app";
    fs.create(log);
  }

  /** Appends a record in a chunk of its own. */
  private AppendResult append(long sequence, String text) throws IOException {
    try (Appender appender = fs.appender(log).writer("shop").open()) {
      return appender.append(sequence, utf8(text));
    } finally {
      fs.seal(fs.stat(log).id());
    }
  }

  private long lastSequence(String path) throws IOException {
    try (Appender appender = fs.appender(path).writer("shop").open()) {
      return appender.lastSequence();
    }
  }

  /** Leaves nothing of the original file, or of the snapshot. */
  private void reinstate() throws IOException {
    fs.createSnapshot(root + "/logs", root + "/monday");
    fs.delete(log, false);
    fs.emptyTrash(log);
    fs.clone(root + "/monday/app", log);
    fs.deleteSnapshot(root + "/monday");
  }

  @Test
  void everyOldRecordIsADuplicateAtItsOffset() throws IOException {
    append(1, "one ");
    append(2, "two ");
    fs.transactions().append(Map.of(log, new byte[2 << 20]));
    append(4, "four ");
    try (Transaction staged = fs.transaction()) {
      staged.append(log, utf8("staged "));
      fs.transactions().commit(staged.prepare());
    }
    for (long next = 5; next <= 6; next++) {
      reinstate();
      long length = fs.length(log);

      assertEquals(new AppendResult(0, 4, 1, true, false), append(1, "one "));
      assertEquals(new AppendResult(8 + (2 << 20), 5, 4, true, false), append(4, "four "));
      assertThrows(SequenceReused.class, () -> append(2, "new "));
      assertEquals(length, append(next, "next ").offset());
    }
  }

  @Test
  void aRecordThatWasCutBeforeTheSnapshotIsNotReportedAsPresent() throws IOException {
    try (Appender appender = fs.appender(log).writer("shop").open()) {
      appender.append(1, utf8("one "));
      appender.append(2, utf8("two "));
    }
    fs.truncate(log, 4);
    fs.append(log, utf8("another"));
    reinstate();

    assertFalse(append(1, "one ").truncated());
    assertTrue(append(2, "two ").truncated());
    assertEquals("one another", text(fs, log));
  }

  @Test
  void theWritersOutliveAllTheirBytes() throws IOException {
    append(1, "one ");
    fs.trim(log, 4);
    reinstate();
    assertEquals(1, lastSequence(log));

    append(2, "two ");
    fs.truncate(log, 4);
    reinstate();
    assertEquals(2, lastSequence(log));
  }

  @Test
  void aLastChunkWithoutBytesStillGivesTheWriters() throws IOException {
    append(1, "one ");
    append(2, "two ");
    fs.truncate(log, 4);
    reinstate();
    assertTrue(append(2, "two ").truncated());

    append(3, "three ");
    append(4, "");
    reinstate();
    assertEquals(4, lastSequence(log));

    try (Appender open = fs.appender(log).writer("shop").open()) {
      open.append(5, new byte[0]);
    }
    reinstate();
    assertEquals(5, lastSequence(log));
    assertEquals("one three ", text(fs, log));
  }

  @Test
  void aCloneComesBackWithItsOwnWritersOnly() throws IOException {
    append(1, "one ");
    append(2, "two ");
    fs.rename(log, root + "/original");
    fs.clone(root + "/original", log);
    reinstate();
    try (Appender open = fs.appender(log).writer("shop").open()) {
      assertEquals(0, open.lastSequence());
      open.append(1, utf8("new "));
    }
    reinstate();
    assertEquals(1, lastSequence(log));
    assertEquals("one two new ", text(fs, log));
  }

  @Test
  void aFinishedFileFreesTheChunkOfItsInheritedWriters() throws IOException {
    append(1, "one ");
    reinstate();
    fs.finish(log);
    fs.trim(log, 4);
    eventually(() -> assertEquals(0, CLUSTER.admin.usage().trimmedBytes()));
  }

  @Test
  void theCloneOfALiveFileHasNoWriters() throws IOException {
    append(1, "one ");
    reinstate();
    fs.clone(log, root + "/clone");
    assertEquals(0, lastSequence(root + "/clone"));
  }
}
