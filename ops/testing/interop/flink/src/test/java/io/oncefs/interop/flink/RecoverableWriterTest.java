package io.oncefs.interop.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.client.FileInfo;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.flink.core.fs.AbstractRecoverableWriterTest;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.fs.RecoverableWriter.ResumeRecoverable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Flink's own suite, and what it leaves out: streams that are still open during a recovery. */
class RecoverableWriterTest extends AbstractRecoverableWriterTest {
  private final Path directory = Deployment.newPath();
  private final Path file = new Path(directory, "part-0");

  @Override
  public Path getBasePath() {
    return directory;
  }

  @Override
  public FileSystem initializeFileSystem() throws IOException {
    return directory.getFileSystem();
  }

  private RecoverableWriter writer() throws IOException {
    return initializeFileSystem().createRecoverableWriter();
  }

  private static ResumeRecoverable persist(RecoverableFsDataOutputStream out, String text)
      throws IOException {
    out.write(text.getBytes(UTF_8));
    return out.persist();
  }

  @Test
  void recoveryFencesTheOldStream() throws Exception {
    RecoverableFsDataOutputStream zombie = writer().open(file);
    RecoverableFsDataOutputStream successor = writer().recover(persist(zombie, "kept "));
    // The file has the length that the zombie expects, so only the fence stops it.
    assertThrows(IOException.class, () -> persist(zombie, "zombie"));
    persist(successor, "new");
    successor.closeForCommit().commit();
    assertEquals("kept new", Deployment.read(file));
  }

  @Test
  void aCommitCutsOffLaterBytesAndCanBeRepeated() throws Exception {
    RecoverableFsDataOutputStream zombie = writer().open(file);
    ResumeRecoverable checkpoint = persist(zombie, "kept");
    persist(zombie, " lost");
    writer().recoverForCommit(checkpoint).commitAfterRecovery();
    writer().recoverForCommit(checkpoint).commitAfterRecovery();
    assertThrows(IOException.class, () -> persist(zombie, "zombie"));
    assertEquals("kept", Deployment.read(file));
    assertThrows(FileNotFoundException.class, () -> writer().recover(checkpoint));
  }

  @Test
  void aMissingFileDoesNotPassForACommittedOne() throws Exception {
    ResumeRecoverable checkpoint = persist(writer().open(file), "lost");
    String target = file.toUri().getPath();
    Deployment.ADMIN.delete(
        Deployment.ADMIN.list(directory.toUri().getPath()).get(0).path(), false);

    Executable commit = () -> writer().recoverForCommit(checkpoint).commitAfterRecovery();
    assertThrows(FileNotFoundException.class, commit);
    Deployment.ADMIN.append(target, "other bytes".getBytes(UTF_8));
    assertThrows(FileNotFoundException.class, commit);
    Deployment.ADMIN.truncate(target, 0);
    assertDoesNotThrow(commit);
  }

  @Test
  void aCommittedFileMayBeMovedOrDeleted() throws Exception {
    ResumeRecoverable checkpoint = persist(writer().open(file), "kept");
    Executable commit = () -> writer().recoverForCommit(checkpoint).commitAfterRecovery();
    assertDoesNotThrow(commit);
    String target = file.toUri().getPath();
    Deployment.ADMIN.rename(target, target + ".done");
    assertDoesNotThrow(commit);
    Deployment.ADMIN.rename(target + ".done", target);
    Deployment.ADMIN.delete(target, false);
    assertDoesNotThrow(commit);
  }

  @Test
  void aFileThatWasClosedAfterTheCheckpointIsResumed() throws Exception {
    RecoverableFsDataOutputStream first = writer().open(file);
    ResumeRecoverable checkpoint = persist(first, "kept ");
    persist(first, "lost");
    first.closeForCommit();
    assertFalse(Deployment.ADMIN.list(directory.getPath()).get(0).open());
    RecoverableFsDataOutputStream second = writer().recover(checkpoint);
    assertEquals(5, second.getPos());
    persist(second, "new");
    second.closeForCommit().commit();
    assertEquals("kept new", Deployment.read(file));
  }

  @Test
  void aCheckpointWhoseBytesAnOlderRecoveryReplacedIsRefused() throws Exception {
    RecoverableFsDataOutputStream out = writer().open(file);
    ResumeRecoverable older = persist(out, "one ");
    ResumeRecoverable newer = persist(out, "two");
    RecoverableFsDataOutputStream late = writer().recover(older);
    ResumeRecoverable unchanged = late.persist();
    persist(late, "other");
    assertThrows(IOException.class, () -> writer().recover(newer));
    assertThrows(IOException.class, () -> writer().recoverForCommit(newer).commitAfterRecovery());
    writer().recoverForCommit(unchanged).commit();
    assertEquals("one ", Deployment.read(file));
  }

  @Test
  void aLateTruncationFailsPersistRecoveryAndCommit() throws Exception {
    RecoverableFsDataOutputStream out = writer().open(file);
    ResumeRecoverable checkpoint = persist(out, "12345");
    FileInfo hidden = Deployment.ADMIN.list(directory.getPath()).get(0);
    Deployment.ADMIN.truncate(hidden.path(), 2);
    assertThrows(IOException.class, () -> persist(out, "67890"));
    assertThrows(IOException.class, () -> writer().recover(checkpoint));
    assertThrows(
        IOException.class, () -> writer().recoverForCommit(checkpoint).commitAfterRecovery());
    assertEquals(2, Deployment.ADMIN.length(hidden.path()));
  }
}
