package io.oncefs.master.ratis;

import static io.oncefs.master.ratis.TestQuorum.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.DirectoryKind;
import io.oncefs.common.Id128;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.storage.MasterDirectory;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.ReplacementTest;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.master.ratis.storage.StorageRefused.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests masters on mount points, relative paths and symbolic links. */
@Tag("long")
class RealDirectoriesTest {
  private static final MasterQuorum QUORUM = MasterQuorum.of(TestQuorum.CLUSTER, List.of("a:9641"));
  private static final Member SELF = QUORUM.members().get(0);

  @TempDir private Path temporary;

  private static MasterIdentity format(Path directory, int storage) throws IOException {
    return MasterStorage.format(directory, QUORUM, SELF, new Id128(7, storage));
  }

  private static void assertNotFormatted(Path directory) {
    StorageRefused refused =
        assertThrows(StorageRefused.class, () -> MasterStorage.open(directory, QUORUM, SELF));
    assertEquals(Reason.NOT_FORMATTED, refused.reason());
  }

  @ParameterizedTest
  @EnumSource
  void aMasterIsFormattedThenSetAsideAndReplacedOnTheSameDisk(DirectoryKind kind)
      throws IOException {
    Path directory = kind.create(temporary, "m");
    Path disk = directory.toRealPath();
    assertNotFormatted(directory);
    MasterIdentity first = format(directory, 1);
    Path firstAside = MasterDirectory.setAside(directory, temporary.resolve("shelf/m-1"));
    assertNotFormatted(directory);
    MasterIdentity second = format(directory, 2);

    Path made = MasterDirectory.scratch(directory, "restored");
    MasterIdentity third = format(made, 3);
    assertThrows(IOException.class, () -> MasterDirectory.install(made, directory));
    Path secondAside = MasterDirectory.setAside(directory, temporary.resolve("shelf/m-2"));
    MasterDirectory.install(made, directory);

    assertEquals(first, MasterStorage.open(firstAside, QUORUM, SELF).identity());
    assertEquals(second, MasterStorage.open(secondAside, QUORUM, SELF).identity());
    assertEquals(third, MasterStorage.open(directory, QUORUM, SELF).identity());
    assertEquals(Optional.of(third), MasterStorage.identityIn(disk));
    assertEquals(kind == DirectoryKind.MOUNT_POINT, Files.exists(disk.resolve("lost+found")));
    assertFalse(Files.exists(made));
  }

  @Test
  void aDanglingLinkIsRefusedAndNothingIsCreated() throws IOException {
    Path link = Files.createSymbolicLink(temporary.resolve("m"), temporary.resolve("unmounted"));
    IOException refused = assertThrows(IOException.class, () -> format(link, 1));
    assertTrue(refused.getMessage().contains("unmounted, which does not exist"), refused::toString);
    assertEquals(List.of("m"), List.of(temporary.toFile().list()));
  }

  @ParameterizedTest
  @EnumSource(names = {"RELATIVE", "SYMBOLIC_LINK"})
  void aLeaderSendsASnapshotToAFollower(DirectoryKind kind) throws Exception {
    List<Path> directories = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      directories.add(kind.create(temporary, "m" + i));
    }
    try (TestQuorum quorum = TestQuorum.start(directories, ReplacementTest::purging)) {
      TestNode absent = quorum.followers().get(0);
      long lastHeld = absent.division().getRaftLog().getNextIndex();
      absent.kill();
      List<String> commands = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        commands.add(i + "x".repeat(500));
        quorum.submit(commands.get(i));
      }
      quorum.leader().log().triggerSnapshot().get();
      until(() -> quorum.leader().division().getRaftLog().getStartIndex() > lastHeld + 1);

      absent.start();
      quorum.untilAllHold(commands);
      assertTrue(absent.applied.get() < commands.size(), "some commands came in a snapshot");
      assertEquals(List.of(), absent.faults);
    }
  }
}
