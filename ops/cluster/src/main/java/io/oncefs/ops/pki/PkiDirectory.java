package io.oncefs.ops.pki;

import io.oncefs.common.Checks;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.security.User;
import io.oncefs.wire.security.CertificateIdentity;
import io.oncefs.wire.security.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/**
 * The files of a cluster's CA and of the identities that it has issued.
 *
 * <pre>
 * ca/ca.crt, ca.key         the CA that signs
 * ca/next.crt, next.key     during a rotation: the CA that is trusted and will sign
 * ca/previous.crt           during a rotation: the CA that is still trusted
 * admin/                    an identity: ca.crt, tls.crt and tls.key
 * hosts/HOST/               what one host needs: master/, chunkserver/, gateway/ and admin/
 * users/NAME/               an identity
 * </pre>
 */
public final class PkiDirectory {
  public static final Duration LIFETIME = Duration.ofDays(365);

  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r--r--");
  private static final List<Integer> HOST_NAME_TYPES = List.of(2, 7);

  /** The steps of replacing the CA. Each must reach every process before the next one. */
  public enum Step {
    /** Creates a new CA, and makes everybody trust both. */
    TRUST,
    /** Issues every certificate again from the new CA. */
    SIGN,
    /** Stops trusting the old CA. */
    RETIRE
  }

  private final Path directory;
  private final Path ca;

  public PkiDirectory(Path directory) {
    this.directory = directory;
    this.ca = directory.resolve("ca");
  }

  public boolean exists() {
    return Files.exists(ca.resolve("ca.crt"));
  }

  /** Creates the CA and an administrator. */
  public void init(String cluster) throws IOException {
    User.checkName("cluster", cluster);
    if (exists()) {
      throw new FileAlreadyExistsException(ca.resolve("ca.crt").toString());
    }
    save("ca", CertificateAuthority.create(cluster));
    issue(directory.resolve("admin"), Role.ADMIN, "admin", List.of(), List.of(), LIFETIME);
  }

  /** Issues what a host needs, and returns its directory. The first name is the host's own. */
  public Path issueHost(List<String> names, Duration lifetime) throws IOException {
    names.forEach(PkiDirectory::checkHost);
    String name = names.get(0).replaceAll("[^A-Za-z0-9.-]", "_");
    Path host = directory.resolve("hosts").resolve(name);
    issue(host.resolve("master"), Role.MASTER, name, List.of(), names, lifetime);
    issue(host.resolve("chunkserver"), Role.CHUNKSERVER, name, List.of(), names, lifetime);
    issue(host.resolve("gateway"), Role.GATEWAY, User.GATEWAY, List.of(), names, lifetime);
    issue(host.resolve("admin"), Role.ADMIN, "admin@" + name, List.of(), List.of(), lifetime);
    return host;
  }

  /**
   * Checks a name for a certificate.
   *
   * @throws IllegalArgumentException if it is neither a DNS name nor an IP address
   */
  public static void checkHost(String host) {
    Checks.argument(
        IPAddress.isValid(host) || host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,119}"),
        "'%s' is neither a host name nor an IP address",
        host);
  }

  public Path user(String name) {
    return directory.resolve("users").resolve(User.checkName("user", name));
  }

  /** Writes one identity into a directory, in place of the one that is there. */
  public void issue(
      Path out, Role role, String name, List<String> groups, List<String> hosts, Duration lifetime)
      throws IOException {
    hosts.forEach(PkiDirectory::checkHost);
    CertificateAuthority signer = load("ca");
    CertificateAuthority.Issued issued =
        signer.issue(
            new CertificateIdentity(signer.cluster(), role, name, groups),
            role == Role.GATEWAY ? withLoopback(hosts) : hosts,
            CertificateAuthority.now().plus(lifetime));
    writeAuthorities(out);
    write(out.resolve(PemFiles.KEY), pem("PRIVATE KEY", issued.key().getEncoded()), PRIVATE);
    write(out.resolve(PemFiles.CERTIFICATE), pem(issued.certificate()), PUBLIC);
  }

  /** A gateway listens on loopback by default. */
  private static List<String> withLoopback(List<String> hosts) {
    return Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1")).distinct().toList();
  }

  /** Returns when the certificate of an identity expires. */
  @SuppressWarnings("JavaUtilDate")
  public static Instant expiryOf(Path identity) throws IOException {
    return PemFiles.certificates(identity.resolve(PemFiles.CERTIFICATE))[0]
        .getNotAfter()
        .toInstant();
  }

  /** Returns the directories of the identities in here. */
  public List<Path> identities() throws IOException {
    try (Stream<Path> files = Files.walk(directory.toRealPath())) {
      return files
          .filter(each -> each.endsWith(PemFiles.CERTIFICATE))
          .map(each -> Objects.requireNonNull(each.getParent()))
          .sorted()
          .toList();
    }
  }

  /**
   * Gives every identity in here a new key and a new certificate.
   *
   * @param lifetime null to give each certificate the lifetime of the one that it replaces
   */
  public void renew(@Nullable Duration lifetime) throws IOException {
    for (Path each : identities()) {
      X509Certificate old = PemFiles.certificates(each.resolve(PemFiles.CERTIFICATE))[0];
      try {
        CertificateIdentity identity = CertificateIdentity.of(old);
        List<String> hosts =
            old.getSubjectAlternativeNames().stream()
                .filter(name -> HOST_NAME_TYPES.contains(name.get(0)))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
        issue(
            each,
            identity.role(),
            identity.principal(),
            identity.groups(),
            hosts,
            lifetime == null ? CertificateAuthority.lifetimeOf(old) : lifetime);
      } catch (CertificateException foreign) {
        throw new IOException(each + ": " + foreign.getMessage(), foreign);
      }
    }
  }

  /** Carries out one step of replacing the CA. A step that was interrupted can be repeated. */
  public void rotate(Step step) throws IOException {
    Path previous = ca.resolve("previous.crt");
    boolean hasNext = Files.exists(ca.resolve("next.crt"));
    switch (step) {
      case TRUST -> {
        Checks.argument(!Files.exists(previous), "finish the last rotation with --step retire");
        if (!hasNext) {
          save("next", CertificateAuthority.create(load("ca").cluster()));
        }
      }
      case SIGN -> {
        Checks.argument(hasNext || Files.exists(previous), "begin with --step trust");
        if (hasNext) {
          if (!Files.exists(previous)) {
            write(previous, pem(load("ca").certificate()), PUBLIC);
          }
          save("ca", load("next"));
          Files.delete(ca.resolve("next.crt"));
          Files.delete(ca.resolve("next.key"));
        }
        renew(null);
      }
      case RETIRE -> {
        Checks.argument(!hasNext, "continue with --step sign");
        Files.deleteIfExists(previous);
      }
    }
    for (Path each : identities()) {
      writeAuthorities(each);
    }
  }

  private void writeAuthorities(Path out) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String name : List.of("ca.crt", "next.crt", "previous.crt")) {
      if (Files.exists(ca.resolve(name))) {
        all.append(pem(PemFiles.certificates(ca.resolve(name))[0]));
      }
    }
    write(out.resolve(PemFiles.AUTHORITIES), all.toString(), PUBLIC);
  }

  private CertificateAuthority load(String name) throws IOException {
    X509Certificate certificate = PemFiles.certificates(ca.resolve(name + ".crt"))[0];
    return new CertificateAuthority(
        certificate, PemFiles.key(ca.resolve(name + ".key"), certificate));
  }

  private void save(String name, CertificateAuthority authority) throws IOException {
    write(ca.resolve(name + ".key"), pem("PRIVATE KEY", authority.key().getEncoded()), PRIVATE);
    write(ca.resolve(name + ".crt"), pem(authority.certificate()), PUBLIC);
  }

  private static String pem(X509Certificate certificate) throws IOException {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateException unencodable) {
      throw new IOException(unencodable);
    }
  }

  private static String pem(String kind, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
  }

  /** A key is never readable by others, and a reader never sees half a file. */
  private static void write(Path file, String text, Set<PosixFilePermission> mode)
      throws IOException {
    Path parent =
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    Path temporary =
        Files.createTempFile(parent, ".new", "", PosixFilePermissions.asFileAttribute(mode));
    Files.writeString(temporary, text, StandardCharsets.US_ASCII);
    DurableFiles.force(temporary);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.force(parent);
  }
}
