package io.oncefs.ops.pki;

import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.CertificateIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A CA certificate with its key, which signs certificates. All keys are ECDSA on P-256. */
@SuppressWarnings("JavaUtilDate")
public record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
  /** A certificate starts this much earlier, for hosts whose clocks are behind. */
  private static final Duration SKEW = Duration.ofHours(1);

  private static final Duration LIFETIME = Duration.ofDays(3_653);
  private static final Host HOST = new RealHost(new HaltOnFault());

  /** A new certificate with its key. */
  public record Issued(X509Certificate certificate, PrivateKey key) {}

  static Instant now() {
    return Instant.ofEpochMilli(HOST.clock().wallMillis());
  }

  /** Returns the lifetime with which a certificate was issued, but at least a day. */
  static Duration lifetimeOf(X509Certificate issued) {
    Duration valid =
        Duration.between(issued.getNotBefore().toInstant(), issued.getNotAfter().toInstant());
    // The two dates are taken a moment apart, and are rounded to seconds.
    Duration lifetime = valid.minus(SKEW).plusSeconds(30).truncatedTo(ChronoUnit.MINUTES);
    return Collections.max(List.of(lifetime, Duration.ofDays(1)));
  }

  /** Creates a self-signed CA for a cluster. */
  public static CertificateAuthority create(String cluster) throws IOException {
    KeyPair pair = newKeys();
    // Each CA has a name of its own, so that two can be trusted during a rotation.
    X500Name name = name(cluster, "OnceFS CA " + HOST.entropy().nextId());
    X509v3CertificateBuilder builder =
        builder(name, name, pair.getPublic(), now().minus(SKEW), now().plus(LIFETIME))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    return new CertificateAuthority(sign(builder, pair.getPrivate()), pair.getPrivate());
  }

  /** Returns the name of the cluster that this CA was created for. */
  public String cluster() {
    return CertificateIdentity.authorityOf(certificate.getSubjectX500Principal())
        .orElseGet(() -> subject().getRDNs(BCStyle.O)[0].getFirst().getValue().toString());
  }

  private X500Name subject() {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  /**
   * Issues a certificate.
   *
   * @param hosts the DNS names and IP addresses of a server; none for a client
   */
  public Issued issue(CertificateIdentity identity, List<String> hosts, Instant expiry)
      throws IOException {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, identity.uri()));
    for (String host : hosts) {
      names.add(
          new GeneralName(
              IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    KeyPurposeId[] purposes =
        hosts.isEmpty()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth};
    KeyPair pair = newKeys();
    Instant start = Collections.min(List.of(now(), expiry)).minus(SKEW);
    X500Name subject = name(identity.cluster(), CertificateIdentity.nameOf(identity.role()));
    X509v3CertificateBuilder builder =
        builder(subject(), subject, pair.getPublic(), start, expiry)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
            .addExtension(Extension.authorityKeyIdentifier, false, authorityKey())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(names.toArray(GeneralName[]::new)));
    return new Issued(sign(builder, key), pair.getPrivate());
  }

  /** The id must be the one in the CA's certificate, which another program may have made. */
  private AuthorityKeyIdentifier authorityKey() throws IOException {
    byte[] own = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    return own == null
        ? extensions().createAuthorityKeyIdentifier(certificate.getPublicKey())
        : new AuthorityKeyIdentifier(
            SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(own))
                .getKeyIdentifier());
  }

  private static X500Name name(String cluster, String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.O, cluster).addRDN(BCStyle.CN, commonName).build();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey key, Instant start, Instant end)
      throws IOException {
    BigInteger serial = new BigInteger(HOST.entropy().nextId().toString().replace("-", ""), 16);
    return new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(start), Date.from(end), subject, key)
        .addExtension(
            Extension.subjectKeyIdentifier, false, extensions().createSubjectKeyIdentifier(key));
  }

  private static JcaX509ExtensionUtils extensions() throws IOException {
    try {
      return new JcaX509ExtensionUtils();
    } catch (GeneralSecurityException missing) {
      throw new IOException("cannot compute key identifiers", missing);
    }
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws IOException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    } catch (GeneralSecurityException | OperatorCreationException failed) {
      throw new IOException("cannot sign the certificate: " + failed.getMessage(), failed);
    }
  }

  private static KeyPair newKeys() throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException missing) {
      throw new IOException("cannot generate a key", missing);
    }
  }

  /** Leaves out the key. */
  @Override
  public String toString() {
    return subject().toString();
  }
}
