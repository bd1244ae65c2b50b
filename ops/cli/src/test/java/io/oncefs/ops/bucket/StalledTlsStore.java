package io.oncefs.ops.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A store on loopback that invites an upload over TLS, and then reads none of it. This process
 * trusts it until it is closed.
 */
final class StalledTlsStore implements AutoCloseable {
  private static final String PASSWORD = "only-for-tests";

  private final List<Socket> accepted = new CopyOnWriteArrayList<>();
  private final ServerSocket server;
  final X509Certificate certificate;

  StalledTlsStore(Path directory) throws Exception {
    Path keys = directory.resolve("keys.p12");
    List<String> keytool =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                keys.toString()));
    keytool.addAll(
        List.of(
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=store",
            "-ext",
            "san=ip:127.0.0.1",
            "-storepass",
            PASSWORD));
    assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(
        KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
    certificate =
        (X509Certificate)
            KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()).getCertificate("mykey");
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    server = tls.getServerSocketFactory().createServerSocket();
    server.setReceiveBufferSize(4_096);
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    new Thread(this::accept).start();
  }

  String endpoint() {
    return "https://127.0.0.1:" + server.getLocalPort();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        accepted.add(client);
        if (client.getInputStream().read() >= 0) {
          client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8));
        }
      } catch (IOException closed) {
        // The client has given up, or the test has ended.
      }
    }
  }

  @Override
  public void close() throws IOException {

    server.close();
    for (Socket each : accepted) {
      each.close();
    }
  }
}
