package io.oncefs.master.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.security.MappedNames;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import io.oncefs.wire.security.AuthenticationFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JwtIdentityTest {
  /** The names that version 0.4.0 accepts. */
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@+-]{0,127}");

  /** Few parts, so that many names differ only in a character that the stem replaces or omits. */
  private static final List<String> PARTS =
      List.of("a", "A", "_", ":", "/", "@", "-", "?", "a a", "\u00e9", "e\u0301", "x".repeat(130));

  private static JwtIdentity identity(Map<String, ?> claims, String pattern)
      throws AuthenticationFailed {
    return JwtIdentity.of(
        claims,
        new SecuritySettings.Jwt(
            Path.of("jwks"), "idp", "oncefs", "RS256", "sub", "groups", Pattern.compile(pattern)));
  }

  /** The model compares the provider's own names, and knows nothing of their mapping. */
  @Test
  void accessFollowsTheProvidersNames() throws AuthenticationFailed {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      List<String> names = names(random);
      String self = names.get(random.nextInt(names.size()));
      List<String> member = new ArrayList<>(names.subList(0, random.nextInt(names.size())));
      String pattern = random.nextInt(4) == 0 ? "[a/].*" : ".*";

      List<String> selected = member.stream().filter(each -> each.matches(pattern)).toList();
      Set<String> kept = new HashSet<>();
      Stream.concat(selected.stream().filter(PLAIN.asMatchPredicate()), selected.stream())
          .distinct()
          .limit(64)
          .forEach(kept::add);

      // Repeated groups and the stored names of other groups must add nothing.
      List<String> claimed = new ArrayList<>(member);
      claimed.addAll(member);
      List<String> imitations =
          names.stream()
              .filter(each -> !PLAIN.matcher(each).matches() && random.nextInt(100) == 0)
              .map(MappedNames::of)
              .filter(each -> each.matches(pattern))
              .toList();
      claimed.addAll(0, imitations);
      JwtIdentity identity = identity(Map.of("sub", self, "groups", claimed), pattern);
      User user = new User(identity.user(), identity.groups(), false, true);

      for (String name : names) {
        String stored = MappedNames.of(name);
        String what = "seed " + seed + ", name " + name;
        assertTrue(PLAIN.matcher(stored).matches(), what);
        assertEquals(PLAIN.matcher(name).matches(), stored.equals(name), what);
        assertEquals(
            name.equals(self),
            new Permission(stored, "", 0b100_000_000).allows(user, Permission.READ),
            what);
        assertEquals(
            kept.contains(name),
            new Permission("", stored, 0b000_100_000).allows(user, Permission.READ),
            what);
      }
      assertEquals(
          selected.size() - kept.size() + imitations.size(),
          Pattern.compile("left out (\\d+)")
              .matcher(identity.warning())
              .results()
              .mapToInt(each -> Integer.parseInt(each.group(1)))
              .sum(),
          "seed " + seed);
    }
  }

  private static List<String> names(Random random) {
    Set<String> names = new LinkedHashSet<>();
    while (names.size() < 200) {
      StringBuilder name = new StringBuilder();
      for (int parts = 1 + random.nextInt(4); parts > 0; parts--) {
        name.append(PARTS.get(random.nextInt(PARTS.size())));
      }
      names.add(name.toString());
    }
    List<String> shuffled = new ArrayList<>(names);
    Collections.shuffle(shuffled, random);
    return shuffled;
  }

  /** These names are stored as owners and groups. */
  @Test
  void theMappingNeverChanges() {
    assertEquals(
        "system_serviceaccount_shop_app.ofs-uES4UzuLlWVST3A2FU9yuQ",
        MappedNames.of("system:serviceaccount:shop:app"));
    assertEquals("_eng_platform.ofs-yqcS0Ip17sHttdCt-79xmQ", MappedNames.of("/eng/platform"));
    assertEquals("Domain_Users.ofs-c4AbzpFq1E5wKyQq3yUPZg", MappedNames.of("Domain Users"));
    assertEquals("_quipe.ofs-jK-CHvJsBpcBJqXzwJfaLA", MappedNames.of("\u00e9quipe"));
  }

  @Test
  void aMappedNameDoesNotLookLikeAnAdministrator() {
    assertFalse(MappedNames.of("admin@host 1").startsWith("admin@"));
  }

  @Test
  void aTextThatIsNoNameIsRefusedAsAUserAndReportedAsAGroup() throws AuthenticationFailed {
    for (String name :
        List.of("", " a", "a ", "a\nb", "a\ud800", "x".repeat(1_025), MappedNames.of("a b"))) {
      assertThrows(AuthenticationFailed.class, () -> identity(Map.of("sub", name), ".*"), name);
      JwtIdentity identity = identity(Map.of("sub", "u", "groups", name), "(?s).*");
      assertEquals(List.of(), identity.groups());
      assertTrue(identity.warning().matches("left out 1 .{0,150}"), identity.warning());
    }
    assertEquals(
        "left out 2 of the JWT's groups (\"7\", \"null\"), because of invalid or reserved names",
        identity(Map.of("sub", "u", "groups", Arrays.asList(7, "dev", null)), ".*").warning());
  }

  @Test
  void groupsThatStayAtTheProviderAreReported() throws AuthenticationFailed {
    Map<String, ?> claims = Map.of("sub", "u", "_claim_names", Map.of("groups", "src1"));
    assertTrue(identity(claims, ".*").warning().startsWith("left out all groups"));
    assertEquals("", identity(Map.of("sub", "u"), ".*").warning());
  }

  @Test
  void theNamesOfTheClustersOwnCertificatesAreRefused() throws AuthenticationFailed {
    for (String name : List.of("admin", "admin@host1", "oncefs-gateway")) {
      assertThrows(AuthenticationFailed.class, () -> identity(Map.of("sub", name), ".*"), name);
    }
    assertEquals("administrator", identity(Map.of("sub", "administrator"), ".*").user());
  }
}
