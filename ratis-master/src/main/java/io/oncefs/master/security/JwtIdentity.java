package io.oncefs.master.security;

import io.oncefs.common.Printable;
import io.oncefs.protocol.security.MappedNames;
import io.oncefs.protocol.security.User;
import io.oncefs.wire.security.AuthenticationFailed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user and the groups that the claims of a JWT stand for.
 *
 * <p>Two different names of the provider never become one. For that, the provider may not issue a
 * name that looks {@linkplain MappedNames mapped}.
 *
 * @param claimedUser the user's name at the provider
 * @param warning says which groups are left out, and why; empty if none is
 */
record JwtIdentity(String claimedUser, String user, List<String> groups, String warning) {
  private static final int EXAMPLES_MAX = 3;

  static JwtIdentity of(Map<String, ?> claims, SecuritySettings.Jwt settings)
      throws AuthenticationFailed {
    if (!(claims.get(settings.userClaim()) instanceof String user) || !isUsable(user)) {
      throw new AuthenticationFailed(
          "the JWT has no valid user name in its claim " + settings.userClaim());
    }
    if (User.namesAdministrator(user) || user.equals(User.GATEWAY)) {
      throw new AuthenticationFailed(
          "the JWT names the user "
              + user
              + ", which is reserved for the cluster's own certificates; take the name from another"
              + " claim");
    }
    Object claim = claims.get(settings.groupsClaim());
    List<String> usable = new ArrayList<>();
    List<String> unusable = new ArrayList<>();
    for (Object each : entriesOf(claim)) {
      if (!(each instanceof String name)) {
        unusable.add(String.valueOf(each));
      } else if (settings.groupsPattern().matcher(name).matches()) {
        (isUsable(name) ? usable : unusable).add(name);
      }
    }
    // Mapped groups come last, so that they displace no group which version 0.4.0 accepts.
    usable.sort(Comparator.comparing(name -> !User.isValidName(name)));
    int kept = Math.min(usable.size(), User.GROUPS_MAX);

    List<String> warnings = new ArrayList<>();
    if (kept < usable.size()) {
      warnings.add(
          leftOut(usable.subList(kept, usable.size()))
              + ", because a user has at most "
              + User.GROUPS_MAX
              + " groups; oncefs.master.jwt.groups-pattern selects them");
    }
    if (!unusable.isEmpty()) {
      warnings.add(leftOut(unusable) + ", because of invalid or reserved names");
    }
    if (claim == null
        && claims.get("_claim_names") instanceof Map<?, ?> elsewhere
        && elsewhere.containsKey(settings.groupsClaim())) {
      warnings.add("left out all groups, because the JWT only refers to a list at its provider");
    }
    return new JwtIdentity(
        user,
        MappedNames.of(user),
        usable.subList(0, kept).stream().map(MappedNames::of).toList(),
        String.join("; ", warnings));
  }

  private static List<?> entriesOf(@Nullable Object claim) {
    return (claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim))
        .distinct()
        .toList();
  }

  private static boolean isUsable(String name) {
    return !MappedNames.isMapped(name) && User.isValidName(MappedNames.of(name));
  }

  private static String leftOut(List<String> groups) {
    return "left out "
        + groups.size()
        + " of the JWT's groups ("
        + groups.stream()
            .limit(EXAMPLES_MAX)
            .map(Printable::excerpt)
            .collect(Collectors.joining(", "))
        + (groups.size() > EXAMPLES_MAX ? ", ...)" : ")");
  }
}
