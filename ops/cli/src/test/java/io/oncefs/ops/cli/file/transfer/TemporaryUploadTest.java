package io.oncefs.ops.cli.file.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what an upload reports about its target when the process is asked to stop. */
class TemporaryUploadTest {
  @RegisterExtension private static final SharedCluster cluster = new SharedCluster(1);
  private final OnceFs fs = cluster.fs();

  @Test
  void reportsNothingWrittenBeforeTheRename() throws Exception {
    List<String> messages = new ArrayList<>();
    TemporaryUpload upload = TemporaryUpload.create(fs, "/early", NewFile.DEFAULT, messages::add);
    upload.cleanUpAtExit();
    assertEquals(List.of("oncefs: interrupted; nothing was written to /early"), messages);
    assertFalse(fs.exists(upload.path()));
  }

  /** The rename took effect, but the upload received an error. */
  @Test
  void reportsAnUnknownOutcomeAfterTheRenameWasRequested() throws Exception {
    List<String> messages = new ArrayList<>();
    fs.create("/late");
    TemporaryUpload upload = TemporaryUpload.create(fs, "/late", NewFile.DEFAULT, messages::add);
    fs.replace(upload.path(), "/late");
    assertThrows(NotFound.class, () -> upload.complete(true));
    upload.cleanUpAtExit();
    assertEquals(1, messages.size());
    assertTrue(messages.get(0).contains("not known whether /late was written"), messages.get(0));
  }
}
