package io.oncefs.wire.security;

import io.oncefs.common.Checks;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.security.User;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The identity in a certificate. It is a URI among the subject alternative names, such as {@code
 * oncefs://prod/client/alice?groups=dev,ops}.
 *
 * <p>Helm cannot issue such a name. So a certificate without one may have the URI as its subject,
 * but only if its issuer's subject is {@link #authorityOf the cluster's URI}. Any other CA may let
 * those who request a certificate choose its subject.
 *
 * @param cluster the cluster's name
 */
public record CertificateIdentity(
    String cluster, Role role, String principal, List<String> groups) {
  private static final String SCHEME = "oncefs://";
  private static final Integer URI_NAME = 6;
  private static final Pattern AUTHORITY = Pattern.compile("CN=" + SCHEME + "([A-Za-z0-9_.-]+)");
  private static final Pattern FORM =
      Pattern.compile(SCHEME + "([^/]+)/([a-z]+)/([^/?]+)(?:\\?groups=(.+))?");

  public CertificateIdentity {
    User.checkName("cluster", cluster);
    User.checkName("principal", principal);
    groups = List.copyOf(User.checkGroups(groups));
  }

  /** Reads the identity of a certificate, without verifying the certificate. */
  public static CertificateIdentity of(X509Certificate certificate) throws AuthenticationFailed {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      List<String> uris =
          (names == null ? List.<List<?>>of() : names)
              .stream()
                  .filter(each -> URI_NAME.equals(each.get(0)))
                  .map(each -> String.valueOf(each.get(1)))
                  .filter(each -> each.startsWith(SCHEME))
                  .toList();
      CertificateIdentity inSubject = uris.isEmpty() ? ofSubject(certificate) : null;
      if (inSubject != null) {
        return inSubject;
      }
      Checks.argument(uris.size() == 1, "it has %s such names", uris.size());
      return parse(uris.get(0));
    } catch (CertificateParsingException | IllegalArgumentException malformed) {
      throw new AuthenticationFailed(
          "certificate needs one subject alternative name of the form "
              + SCHEME
              + "CLUSTER/ROLE/NAME: "
              + malformed.getMessage());
    }
  }

  private static @Nullable CertificateIdentity ofSubject(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return authorityOf(certificate.getIssuerX500Principal())
        .filter(cluster -> subject.startsWith("CN=" + SCHEME + cluster + "/"))
        .map(cluster -> parse(subject.substring("CN=".length())))
        .orElse(null);
  }

  /** Returns the cluster of a CA whose whole subject is {@code CN=oncefs://CLUSTER}. */
  public static Optional<String> authorityOf(X500Principal subject) {
    Matcher name = AUTHORITY.matcher(subject.getName());
    return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
  }

  /**
   * Reads what {@link #uri} returns.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static CertificateIdentity parse(String uri) {
    Matcher parts = FORM.matcher(uri);
    Checks.argument(parts.matches(), "its URI has another form");
    String groups = parts.group(4);
    for (Role role : Role.values()) {
      if (nameOf(role).equals(parts.group(2))) {
        return new CertificateIdentity(
            parts.group(1),
            role,
            parts.group(3),
            groups == null ? List.of() : List.of(groups.split(",", -1)));
      }
    }
    throw new IllegalArgumentException("its role is unknown");
  }

  public static String nameOf(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  public String uri() {
    return SCHEME
        + String.join("/", cluster, nameOf(role), principal)
        + (groups.isEmpty() ? "" : "?groups=" + String.join(",", groups));
  }
}
