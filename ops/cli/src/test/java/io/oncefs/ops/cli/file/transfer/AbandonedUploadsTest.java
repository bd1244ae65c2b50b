package io.oncefs.ops.cli.file.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FileRevisions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AbandonedUploadsTest {
  private static final long NOW = TimeUnit.DAYS.toMillis(100);
  private static final long YESTERDAY = NOW - TimeUnit.DAYS.toMillis(1) - 1;

  @Test
  void reportsOnlyOldFilesWithATemporaryName() {
    AbandonedUploads abandoned = AbandonedUploads.asOf(file("/d/new", NOW));
    abandoned.check(file("/d/.put-0123456789abcdef", YESTERDAY));
    abandoned.check(file("/d/.put-0123456789abcdee", NOW));
    abandoned.check(file("/d/.put-off", YESTERDAY));
    abandoned.check(file("/d/log", YESTERDAY));
    assertEquals(List.of("/d/.put-0123456789abcdef"), abandoned.paths());
  }

  private static FileInfo file(String path, long modifiedMillis) {
    return new FileInfo(
        path,
        false,
        0,
        true,
        false,
        0,
        0,
        modifiedMillis,
        3,
        2,
        1 << 20,
        0,
        0,
        false,
        false,
        FileRevisions.NONE);
  }
}
