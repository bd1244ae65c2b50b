package io.oncefs.protocol.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyLimitTest {
  private static final List<String> GROUPS = List.of("", "dev", "ops");

  private final Random random = new Random(127);

  private Permission anyPermission() {
    return new Permission(
        "owner", GROUPS.get(random.nextInt(GROUPS.size())), random.nextInt(64) | 0b111_000_000);
  }

  private List<Permission> anyDirectories() {
    return Stream.generate(this::anyPermission).limit(random.nextInt(4)).toList();
  }

  /** Returns the rights of a user who owns nothing. */
  private static int rights(Set<String> groups, Permission file, List<Permission> above) {
    return above.stream()
            .allMatch(each -> (rights(groups, each, List.of()) & Permission.TRAVERSE) != 0)
        ? (file.mode() >> (groups.contains(file.group()) ? 3 : 0)) & 7
        : 0;
  }

  @Test
  void nobodyGainsARightThroughACopy() {
    for (int i = 0; i < 50_000; i++) {
      Permission source = anyPermission();
      List<Permission> above = anyDirectories();
      List<Permission> aboveCopy = anyDirectories();
      Permission limit = CopyLimit.of(source, above, aboveCopy, "owner");
      for (Set<String> groups :
          List.of(Set.<String>of(), Set.of("dev"), Set.of("ops"), Set.of("dev", "ops"))) {
        assertEquals(
            0,
            rights(groups, limit, aboveCopy) & ~rights(groups, source, above),
            () ->
                groups
                    + " gain by "
                    + limit
                    + " below "
                    + aboveCopy
                    + " from "
                    + source
                    + " below "
                    + above);
      }
    }
  }

  @Test
  void aCopyBelowTheSameDirectoriesKeepsItsPermission() {
    assertTrue(
        IntStream.range(0, 10_000)
            .allMatch(i -> {
              Permission source = anyPermission();
              List<Permission> above = anyDirectories();
              return CopyLimit.of(source, above, above, "").equals(source);
            }));
  }

  @Test
  void anOwnerWhoIsKeptOutDoesNotOwnTheCopy() {
    Permission source = new Permission("ann", "dev", 0b111_101_101);
    Permission quarantine = new Permission("admin", "dev", 0b111_000_000);
    assertEquals(
        new Permission("", "dev", 0b111_000_000),
        CopyLimit.of(source, List.of(quarantine), List.of(), "admin"));
  }

  @Test
  void listsTheDirectoriesAboveAPath() {
    assertEquals(List.of(), CopyLimit.directoriesAbove("/"));
    assertEquals(List.of("/", "/a", "/a/b"), CopyLimit.directoriesAbove("/a/b/c"));
  }
}
