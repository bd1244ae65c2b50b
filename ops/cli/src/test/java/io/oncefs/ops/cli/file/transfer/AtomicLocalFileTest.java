package io.oncefs.ops.cli.file.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicLocalFileTest {
  @TempDir private Path directory;

  @Test
  void aFileThatAppearedMeanwhileIsNotOverwritten() throws Exception {
    Path target = directory.resolve("got");
    try (AtomicLocalFile file = AtomicLocalFile.begin(target, 0)) {
      file.out().write('x');
      Files.writeString(target, "another's");
      assertThrows(FileAlreadyExistsException.class, file::create);
    }
    assertEquals("another's", Files.readString(target));
    assertArrayEquals(new String[] {"got"}, directory.toFile().list());
  }
}
