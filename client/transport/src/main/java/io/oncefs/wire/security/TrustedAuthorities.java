package io.oncefs.wire.security;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Trusts a private CA for the certificate of an outside service. */
public final class TrustedAuthorities {
  private TrustedAuthorities() {}

  /** Reads a PEM file. A failure names the setting that gave its path. */
  public static List<X509Certificate> read(String file, String setting) throws IOException {
    try {
      return List.of(PemFiles.certificates(Path.of(file)));
    } catch (FileSystemException | InvalidPathException unreadable) {
      throw new IOException("its " + setting + " " + file + " cannot be read", unreadable);
    }
  }

  /** Returns managers that trust these authorities and no others. */
  public static TrustManager[] managers(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate each : authorities) {
        store.setCertificateEntry(String.valueOf(store.size()), each);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust.getTrustManagers();
    } catch (GeneralSecurityException | IOException unusable) {
      throw new IllegalStateException("the JDK cannot keep certificates in memory", unusable);
    }
  }
}
