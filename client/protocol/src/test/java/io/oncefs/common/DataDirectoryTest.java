package io.oncefs.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.runtime.real.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir private Path temporary;

  @Test
  void onlyLostAndFoundAndTheQuarantineAreIgnored() throws IOException {
    Files.createDirectory(temporary.resolve("lost+found"));
    Files.createDirectories(DataDirectory.nextQuarantine(temporary));
    assertTrue(DataDirectory.isEmpty(temporary));
    assertEquals(temporary.resolve("quarantine/2"), DataDirectory.nextQuarantine(temporary));
    Path hidden = Files.createFile(temporary.resolve(".notes"));
    assertEquals(List.of(hidden), DataDirectory.entries(temporary));
  }

  @Test
  void aMountPointIsPinnedEvenWithoutLostAndFound() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(temporary, 8)) {
      Files.delete(disk.path().resolve("lost+found"));
      assertTrue(DataDirectory.isPinned(disk.path()));
      assertFalse(DataDirectory.isPinned(Files.createDirectory(disk.path().resolve("data"))));
    }
  }
}
