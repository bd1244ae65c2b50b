package io.oncefs.ops.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.master.archive.MemoryArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an encrypted archive in a directory. */
class ArchiveConfigTest {
  private static final ClusterId CLUSTER = new ClusterId(new Id128(1, 2));
  private static final byte[] SECRET = "the secret of an access key".getBytes(UTF_8);

  @TempDir private Path directory;

  private ArchiveConfig config(String keyFile) {
    return new ArchiveConfig(
        directory.toString(), "", "", "", directory.resolve(keyFile).toString(), 1_000);
  }

  private ArchiveStore withKey(String keyFile) throws IOException {
    config(keyFile).addKeyVersion();
    return config(keyFile).open(CLUSTER);
  }

  private Path file(String name) {
    return directory.resolve("archive-" + CLUSTER).resolve(name);
  }

  @Test
  void behavesLikeTheArchiveInMemoryAcrossRotations() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    ArchiveStore real = withKey("key");
    ArchiveStore model = new MemoryArchive(() -> false);
    for (int step = 0; step < 300; step++) {
      String name = (random.nextBoolean() ? "log/" : "parts/") + random.nextInt(7);
      byte[] bytes = new byte[random.nextInt(100)];
      random.nextBytes(bytes);
      for (ArchiveStore each : List.of(real, model)) {
        if (step % 3 == 0) {
          each.delete(name);
        } else if (step % 3 == 1) {
          each.put(name, bytes);
        }
      }
      if (step % 50 == 0) {
        String before = real.loadKey();
        config("key").addKeyVersion();
        assertNotEquals(before, real.loadKey());
      }
      assertArrayEquals(model.get(name), real.get(name));
      assertEquals(model.list("log/", "log/2"), real.list("log/", "log/2"));
    }
  }

  @Test
  void anObjectHidesItsBytesAndRefusesEveryChange() throws IOException {
    ArchiveStore archive = withKey("key");
    archive.put("log/a", SECRET);
    byte[] stored = Files.readAllBytes(file("log/a"));
    assertFalse(new String(stored, UTF_8).contains("secret"));
    for (int at = 0; at < stored.length; at++) {
      byte[] changed = stored.clone();
      changed[at] ^= 4;
      for (byte[] each : List.of(changed, Arrays.copyOf(stored, at))) {
        Files.write(file("log/a"), each);
        assertThrows(ArchiveStore.Damaged.class, () -> archive.get("log/a"));
      }
    }
    Files.write(file("log/b"), stored);
    assertThrows(ArchiveStore.Damaged.class, () -> archive.get("log/b"));
  }

  @Test
  void aMissingOrWrongKeyIsNamed() throws IOException {
    withKey("key").put("log/a", SECRET);
    assertTrue(
        assertThrows(IOException.class, () -> config("none").open(CLUSTER).put("log/b", SECRET))
            .getMessage()
            .contains("archive-key"));
    assertThrows(ArchiveStore.Locked.class, () -> withKey("other").get("log/a"));
  }

  @Test
  void aDirectoryThatDoesNotExistIsNotCreated() throws IOException {
    config("key").addKeyVersion();
    Path unmounted = directory.resolve("unmounted");
    assertThrows(
        IOException.class,
        () -> config("key").at(unmounted.toString()).open(CLUSTER).put("log/a", SECRET));
    assertFalse(Files.exists(unmounted));
  }

  @Test
  void aLocationIsAnAbsoluteDirectoryOrAUrl() {
    for (String each :
        List.of(
            "", "/backup/", "s3://bucket", "S3://bucket/", "s3://bucket/a/b", "s3://bucket/a/")) {
      assertEquals(each, ArchiveConfig.checkLocation(each));
    }
    for (String each :
        List.of("backup", "~/backup", "s3://", "s3://id:password@bucket", "https://host/bucket")) {
      assertFalse(
          assertThrows(IllegalArgumentException.class, () -> ArchiveConfig.checkLocation(each))
              .getMessage()
              .contains("password"));
    }
  }
}
