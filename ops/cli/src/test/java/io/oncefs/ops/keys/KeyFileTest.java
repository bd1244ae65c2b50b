package io.oncefs.ops.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.tier.KeyService.DataKey;
import io.oncefs.chunk.tier.KeyService.KeyUnavailable;
import io.oncefs.protocol.tier.KeyVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFileTest {
  private static final KeyVersion LOGS = new KeyVersion("logs", 1);

  @TempDir private Path directory;
  private final SplittableRandom random = new SplittableRandom(1);

  private Path path() {
    return directory.resolve("image-keys");
  }

  private KeyFile keys() {
    return new KeyFile(path().toString(), random::nextLong);
  }

  @Test
  void unwrapsExactlyTheVersionsThatAModelKeeps() throws IOException {
    Map<KeyVersion, DataKey> kept = new HashMap<>();
    List<Map.Entry<KeyVersion, DataKey>> all = new ArrayList<>();
    for (int step = 0; step < 60; step++) {
      String name = List.of("a", "a-1", "logs").get(random.nextInt(3));
      int newest =
          kept.keySet().stream()
              .filter(each -> each.name().equals(name))
              .mapToInt(KeyVersion::number)
              .max()
              .orElse(0);
      assertEquals(newest, keys().newest(name));
      int choice = random.nextInt(8);
      if (choice == 0) {
        keys().destroy(name);
        kept.keySet().removeIf(each -> each.name().equals(name));
      } else if (choice == 1 && newest > 0) {
        keys().eraseBelow(new KeyVersion(name, newest));
        kept.keySet().removeIf(each -> each.name().equals(name) && each.number() < newest);
      } else {
        keys().addVersion(name);
        KeyVersion key = new KeyVersion(name, newest + 1);
        kept.put(key, keys().generate(key));
        all.add(Map.entry(key, kept.get(key)));
      }
      for (Map.Entry<KeyVersion, DataKey> each : all) {
        if (each.getValue().equals(kept.get(each.getKey()))) {
          assertEquals(
              each.getValue().secret(), keys().unwrap(each.getKey(), each.getValue().wrapped()));
        } else {
          assertThrows(
              KeyUnavailable.class, () -> keys().unwrap(each.getKey(), each.getValue().wrapped()));
        }
      }
    }
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path())));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s",
        "\uFEFF%s\r\n",
        "# schl\u00fcssel\r\n\r\n\t %s  # ours\r\n",
        "# \u00c5re\r%s\r",
        "%s\n%<s\n"
      })
  void readsAndChangesAFileAsPeopleSaveIt(String layout) throws IOException {
    keys().addVersion("logs");
    DataKey data = keys().generate(LOGS);
    String line = Files.readString(path()).strip();
    Files.writeString(path(), layout.formatted(line));
    keys().addVersion("logs");
    assertEquals(data.secret(), keys().unwrap(LOGS, data.wrapped()));

    KeyVersion second = new KeyVersion("logs", 2);
    DataKey later = keys().generate(second);
    keys().eraseBelow(second);
    assertFalse(Files.readString(path()).contains(line.substring("logs 1 ".length())));
    assertEquals(later.secret(), keys().unwrap(second, later.wrapped()));
  }

  @Test
  void twoSecretsForOneVersionAreRefusedWithoutShowingEither() throws IOException {
    Files.writeString(path(), "logs 1 " + "A".repeat(43) + "=\nlogs 1 " + "Q".repeat(43) + "=\n");
    assertEquals(
        "version 1 of the key logs is unavailable: it has different secrets in " + path(),
        assertThrows(KeyUnavailable.class, () -> keys().generate(LOGS)).getMessage());
  }

  @Test
  void aFileInUtf16IsLeftAlone() throws IOException {
    byte[] content = "logs 1 x\n".getBytes(StandardCharsets.UTF_16);
    Files.write(path(), content);
    assertTrue(
        assertThrows(IOException.class, () -> keys().addVersion("logs"))
            .getMessage()
            .contains("UTF-8"));
    assertEquals(content.length, Files.size(path()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"logs 2 %s\"",
        "logs 2 '%s'",
        "logs 2\n%s",
        "logs 2 %.20s",
        "Logs 2 %s",
        "logs 2 %s,"
      })
  void anUnreadableLineIsRefusedByItsNumberButStopsNoRead(String layout) throws IOException {
    keys().addVersion("logs");
    DataKey data = keys().generate(LOGS);
    String text = Files.readString(path()) + "\r\n" + layout.formatted("Q".repeat(43) + "=");
    Files.writeString(path(), text);

    for (Executable call :
        List.<Executable>of(
            () -> keys().newest("logs"),
            () -> keys().addVersion("logs"),
            () -> keys().destroy("logs"),
            () -> keys().generate(LOGS),
            () -> keys().unwrap(new KeyVersion("logs", 2), data.wrapped()))) {
      String message = assertThrows(IOException.class, call).getMessage();
      assertTrue(message.contains("line 3 of ") && !message.contains("QQQ"), message);
    }
    assertEquals(text, Files.readString(path()));
    assertEquals(data.secret(), keys().unwrap(LOGS, data.wrapped()));
  }

  @Test
  void twoSecretsForOneVersionBothDecrypt() throws IOException {
    List<DataKey> made = new ArrayList<>();
    StringBuilder both = new StringBuilder();
    for (int host = 0; host < 2; host++) {
      Files.deleteIfExists(path());
      keys().addVersion("logs");
      made.add(keys().generate(LOGS));
      both.append(Files.readString(path()));
    }
    Files.writeString(path(), both);

    for (DataKey each : made) {
      assertEquals(each.secret(), keys().unwrap(LOGS, each.wrapped()));
    }
  }
}
