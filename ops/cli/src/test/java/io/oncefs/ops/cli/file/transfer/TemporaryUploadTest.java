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

/** What an upload says of its target when the process is asked to end. */
class TemporaryUploadTest {
  @RegisterExtension private static final SharedCluster cluster = new SharedCluster(1);
  private final OnceFs fs = cluster.fs();

  @Test
  void beforeItTakesItsNameNothingWasWritten() throws Exception {
    List<String> said = new ArrayList<>();
    TemporaryUpload upload = TemporaryUpload.create(fs, "/early", NewFile.DEFAULT, said::add);
    upload.cleanUpAtExit();
    assertEquals(List.of("oncefs: interrupted; nothing was written to /early"), said);
    assertFalse(fs.exists(upload.path()));
  }

  /** Its name was given, and another answer heard than that. */
  @Test
  void onceItMayHaveTakenItsNameThatIsNotDenied() throws Exception {
    List<String> said = new ArrayList<>();
    fs.create("/late");
    TemporaryUpload upload = TemporaryUpload.create(fs, "/late", NewFile.DEFAULT, said::add);
    fs.replace(upload.path(), "/late");
    assertThrows(NotFound.class, () -> upload.complete(true));
    upload.cleanUpAtExit();
    assertEquals(1, said.size());
    assertTrue(said.get(0).contains("not known whether /late was written"), said.get(0));
  }
}
