package io.oncefs.ops.security;

import static io.oncefs.ops.security.SecureCluster.mode;
import static io.oncefs.ops.testbed.Contents.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FilePermissions;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.PermissionDenied;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cli.file.transfer.Umasks;
import io.oncefs.protocol.CallContext.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes files from others in every way, with random modes and users, and then lets every user try
 * to read both. {@code -Doncefs.test.copy.seeds} runs more seeds.
 */
@Tag("long")
class EntranceModelTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final int SEEDS = 6 * Integer.getInteger("oncefs.test.copy.seeds", 1);
  private static final List<String> GROUPS = List.of("dev", "ops", "guests");
  private static final List<String> FILE_MODES = List.of("600", "640", "644", "644", "604", "666");
  private static final List<String> DIRECTORY_MODES =
      List.of("700", "750", "755", "755", "705", "711");
  private static final List<Account> USERS = new ArrayList<>();

  private static int cases;

  @TempDir private Path local;

  private Random random;
  private Account user;
  private String root;

  private record Account(String name, Path certificates, OnceFs fs) {
    void run(String line) {
      CommandResult ran =
          CommandResult.run(
              (line
                      + " --config "
                      + CLUSTER.home.configuration()
                      + " -Doncefs.tls.dir="
                      + certificates)
                  .split(" "));
      assertEquals(0, ran.exit(), line + ": " + ran);
    }
  }

  @BeforeAll
  static void issueCertificates() throws IOException {
    for (String each : List.of("ann dev", "ben dev ops", "cy ops", "dan guests", "eve")) {
      List<String> words = List.of(each.split(" "));
      Path certificates =
          CLUSTER.issue(Role.CLIENT, words.get(0), words.stream().skip(1).toArray(String[]::new));
      USERS.add(new Account(words.get(0), certificates, CLUSTER.connect(certificates)));
    }
  }

  /** The first seed has an open source, so that a rule which denies everything would fail. */
  private void prepare(String way, int seed) throws IOException {
    random = new Random(31L * way.hashCode() + 1_000_003L * seed);
    user = pick(USERS);
    root = "/case" + cases++;
    for (String each : List.of("/above", "/above/top", "/out")) {
      CLUSTER.admin.mkdirs(root + each);
      shuffle(
          root + each,
          seed == 0 || (seed % 2 == 0 && each.equals("/out")) ? List.of("755") : DIRECTORY_MODES);
    }
    SecureCluster.write(user.fs(), root + "/above/top/file", "secret\n");
    shuffle(root + "/above/top/file", seed == 0 ? List.of("644") : FILE_MODES);
  }

  private void shuffle(String path, List<String> modes) throws IOException {
    CLUSTER.admin.chown(path, user.name(), pick(GROUPS));
    CLUSTER.admin.chmod(path, mode(pick(modes)));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Set<String> readersOf(String path) throws IOException {
    Set<String> readers = new TreeSet<>();
    for (Account each : USERS) {
      try {
        assertTrue(SecureCluster.read(each.fs(), path).startsWith("secret"), path);
        readers.add(each.name());
      } catch (PermissionDenied denied) {
        readers.remove(each.name());
      }
    }
    return readers;
  }

  private String expand(String way) {
    return way.replace("FILE", "TOP/file")
        .replace("TOP", root + "/above/top")
        .replace("OUT", root + "/out")
        .replace("LOCAL", local.toString() + root);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "clone FILE OUT/file",
        "cp FILE OUT/file",
        "cp --no-clone FILE OUT/file",
        "touch OUT/file; cp -f FILE OUT/file",
        "touch OUT/file; concat OUT/file FILE",
        "cp -r TOP OUT/copy",
        "touch OUT/copy/other; cp -r TOP/. OUT/copy",
        "snapshot create TOP OUT/copy",
        "snapshot create TOP TOP-saved; snapshot restore TOP-saved OUT/copy",
        "snapshot create TOP TOP-saved; snapshot restore TOP-saved/file OUT/file",
        "nio",
        "nio with attributes",
        "mirror"
      })
  void aCopyInTheClusterHasNoNewReader(String way) throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      prepare(way, seed);
      Set<String> before = readersOf(expand("FILE"));

      if (way.startsWith("nio")) {
        copyThroughNio(way.contains("attributes"));
      } else if (way.equals("mirror")) {
        mirror();
      } else {
        List.of(expand(way).split("; ")).forEach(user::run);
      }

      Set<String> after =
          readersOf(
              expand(way.contains("copy") || way.equals("mirror") ? "OUT/copy/file" : "OUT/file"));
      String context = "seed " + seed + " in " + root + ": " + before + " became " + after;
      assertTrue(before.containsAll(after) && after.contains(user.name()), context);
      assertTrue(seed > 0 || after.size() == USERS.size(), context);
    }
  }

  private void copyThroughNio(boolean withAttributes) throws IOException {
    try (FileSystem files =
        FileSystems.newFileSystem(
            URI.create("oncefs://" + CLUSTER.servers.masters() + "/"),
            Map.of("oncefs.tls.dir", user.certificates().toString()))) {
      Files.copy(
          files.getPath(expand("FILE")),
          files.getPath(expand("OUT/file")),
          withAttributes
              ? StandardCopyOption.COPY_ATTRIBUTES
              : StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private void mirror() throws IOException {
    try (Mirror _ =
        CLUSTER.admin.mirrorFrom(
            CLUSTER.admin, expand("TOP"), expand("OUT/copy"), MirrorOptions.DEFAULT)) {
      eventually(() -> {
        assertTrue(CLUSTER.admin.exists(expand("OUT/copy/file")));
        assertTrue(CLUSTER.admin.mirrors().stream().allMatch(each -> each.complete()));
      });
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put LOCAL/file OUT/file",
        "put LOCAL/large OUT/file",
        "put --writer upload LOCAL/file OUT/file",
        "touch OUT/file; put -f LOCAL/file OUT/file",
        "touch OUT/file; put -f LOCAL/large OUT/file",
        "put -r LOCAL OUT/copy",
        "append OUT/file LOCAL/file",
        "txn append OUT/file LOCAL/file",
        "append OUT/file --follow LOCAL/file --once",
        "touch OUT/file; append OUT/file --follow LOCAL/f* --once"
      })
  void anUploadHasNoMorePermissionsThanTheLocalFile(String way) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      prepare(way, 0);
      random = new Random(way.hashCode() + 7_919L * seed);
      Path directory = Files.createDirectory(Path.of(expand("LOCAL")));
      String fileMode = pick(List.of("rw-------", "rw-r-----", "rw-r--r--", "rw----r--"));
      Files.writeString(directory.resolve("file"), "secret\n");
      Files.writeString(
          directory.resolve("large"), "secret\n".repeat(way.contains("large") ? 50_000 : 1));
      for (String each : List.of("file", "large")) {
        Files.setPosixFilePermissions(
            directory.resolve(each), PosixFilePermissions.fromString(fileMode));
      }
      Files.setPosixFilePermissions(
          directory,
          PosixFilePermissions.fromString(pick(List.of("rwx------", "rwxr-x---", "rwxr-xr-x"))));

      List.of(expand(way).split("; ")).forEach(user::run);

      String result = expand(way.contains("copy") ? "OUT/copy/file" : "OUT/file");
      assertEquals(
          modeOf(directory.resolve("file")),
          CLUSTER.admin.permissions(result).mode(),
          "seed " + seed + ": " + fileMode);
      if (way.contains("copy")) {
        assertEquals(modeOf(directory), CLUSTER.admin.permissions(expand("OUT/copy")).mode());
      }
    }
  }

  private static int modeOf(Path path) throws IOException {
    return Umasks.modeOf(Files.getPosixFilePermissions(path));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get FILE LOCAL/file",
        "get -f FILE LOCAL/file",
        "get -r TOP LOCAL/copy",
        "get -r TOP/. LOCAL"
      })
  void aDownloadIsPrivateUnlessEverybodyCanReadItsSource(String way) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      prepare(way, seed);
      Path directory = Files.createDirectory(Path.of(expand("LOCAL")));
      Files.writeString(directory.resolve(way.contains("-f") ? "file" : "other"), "older");

      user.run(expand(way));

      Path file = directory.resolve(way.contains("copy") ? "copy/file" : "file");
      boolean shared =
          (modeOf(file) & mode("044")) != 0 && (modeOf(file.getParent()) & mode("011")) != 0;
      assertFalse(
          shared && readersOf(expand("FILE")).size() < USERS.size(),
          "seed " + seed + " in " + root);
      assertTrue(seed > 0 || modeOf(file) == modeOf(Files.createFile(directory.resolve("new"))));
    }
  }

  @Test
  void aCopyOfATreeNarrowsOnlyItsTop() throws IOException {
    prepare("top", 0);
    CLUSTER.admin.chmod(root + "/above", mode("700"));

    for (String way : List.of("cp -r TOP OUT/copy", "snapshot create TOP OUT/saved")) {
      user.run(expand(way));
      String top = expand(way.substring(way.indexOf("OUT")));
      assertEquals(mode("700"), CLUSTER.admin.permissions(top).mode());
      assertEquals(mode("644"), CLUSTER.admin.permissions(top + "/file").mode());
    }
    user.run(expand("cp FILE TOP/beside"));
    assertEquals(mode("644"), CLUSTER.admin.permissions(expand("TOP/beside")).mode());
  }

  @Test
  void theShipperKeepsAModeThatWasChosen() throws IOException {
    prepare("chosen", 0);
    Path log = Files.writeString(local.resolve("log"), "secret\n");
    Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-------"));
    String ship = expand("append OUT/file --follow " + log + " --once");
    user.run(ship);
    user.run(expand("chmod 644 OUT/file"));
    Files.writeString(log, "secret\nmore\n");

    user.run(ship);

    assertEquals(USERS.size(), readersOf(expand("OUT/file")).size());
  }

  @Test
  void aCursorIsPrivateAlsoIfItWasNot() throws IOException {
    prepare("cursor", 0);
    String cursor = expand("TOP/.consumers/audit");
    for (int run = 0; run < 2; run++) {
      user.run(expand("consume audit TOP --no-follow"));
      assertEquals(mode("600"), CLUSTER.admin.permissions(cursor).mode());
      CLUSTER.admin.chmod(cursor, mode("644"));
    }
  }

  @Test
  void aReaderOfASnapshotDoesNotLearnItsWriters() throws IOException {
    prepare("writers", 0);
    try (var appender = user.fs().appender(expand("FILE")).writer("host-and-path").open()) {
      appender.append(1, new byte[] {'x'});
    }
    user.run(expand("snapshot create TOP OUT/saved"));
    CLUSTER.admin.chmod(root + "/out", mode("777"));
    Account reader = USERS.stream().filter(each -> !each.equals(user)).findFirst().orElseThrow();

    reader.run(expand("clone OUT/saved/file OUT/read"));
    reader.run(expand("snapshot restore OUT/saved/file OUT/restored"));
    user.run(expand("clone OUT/saved/file OUT/owned"));

    assertEquals(List.of(), reader.fs().writers(expand("OUT/read")).list());
    assertTrue(reader.fs().stat(expand("OUT/restored")).finished());
    assertTrue(user.fs().writers(expand("OUT/owned")).find("host-and-path").isPresent());
  }

  @Test
  void aRestoreInPlaceBringsBackTheOriginalTop() throws IOException {
    prepare("in place", 0);
    CLUSTER.admin.chmod(root + "/above", mode("700"));
    FilePermissions original = CLUSTER.admin.permissions(expand("TOP"));
    user.run(expand("snapshot create TOP OUT/saved"));

    for (String each :
        List.of("snapshot restore -f OUT/saved", "rm -r --yes TOP; snapshot restore OUT/saved")) {
      List.of(expand(each).split("; ")).forEach(user::run);
      assertEquals(original, CLUSTER.admin.permissions(expand("TOP")));
    }
  }

  @Test
  void aSwitchoverLeavesTheOriginalTopAloneUntilTheCopyIsChanged() throws IOException {
    prepare("switchover", 0);
    CLUSTER.admin.chmod(root + "/above", mode("700"));
    OnceFs fs = CLUSTER.admin;
    try (Mirror _ = fs.mirrorFrom(fs, expand("TOP"), expand("OUT/copy"), MirrorOptions.DEFAULT)) {
      eventually(() -> assertTrue(fs.exists(expand("OUT/copy/file"))));
      new Account("admin", CLUSTER.adminDirectory(), fs)
          .run(expand("mirror switchover --from " + CLUSTER.servers.masters() + " TOP OUT/copy"));
    }
    try (Mirror _ = fs.mirrorFrom(fs, expand("OUT/copy"), expand("TOP"), MirrorOptions.DEFAULT)) {
      fs.setAttribute(expand("OUT/copy"), "note", new byte[1]);
      eventually(() -> assertTrue(fs.attributes(expand("TOP")).containsKey("note")));
      assertEquals(mode("700"), fs.permissions(expand("OUT/copy")).mode());
      assertEquals(mode("755"), fs.permissions(expand("TOP")).mode());

      fs.chmod(expand("OUT/copy"), mode("710"));
      eventually(() -> assertEquals(mode("710"), fs.permissions(expand("TOP")).mode()));
    }
  }

  @Test
  void aTreeCopySkipsTheCursorOfAnotherUser() throws IOException {
    prepare("skip", 0);
    user.run(expand("consume audit TOP --no-follow"));
    Account reader = USERS.stream().filter(each -> !each.equals(user)).findFirst().orElseThrow();

    reader.run(expand("get -r TOP ") + local);

    assertEquals("secret\n", Files.readString(local.resolve("top/file")));
    assertFalse(Files.exists(local.resolve("top/.consumers/audit")));
  }
}
