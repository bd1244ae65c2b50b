package io.oncefs.storage.rocksdb.disk;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectFileTest {
  @Test
  void synchronousWritesAreNotTrustedOnMacOs(@TempDir Path directory) throws IOException {
    assumeTrue(DirectFile.isPossibleIn(directory), "needs a file system with direct I/O");
    assertNull(DirectFile.openOn("Mac OS X", Files.createFile(directory.resolve("journal"))));
  }
}
