package io.oncefs.ops.cli.quickstart;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The S3 gateway of the quickstart, and a command to try it with. */
final class QuickstartGateway implements AutoCloseable {
  private static final String USER = "quickstart";

  private final Gateway gateway;
  private final TlsSettings tls;

  private QuickstartGateway(Gateway gateway, TlsSettings tls) {
    this.gateway = gateway;
    this.tls = tls;
  }

  /**
   * Starts it at a port, or on free ones. Returns null if the gateway's jar is not on the class
   * path.
   */
  static @Nullable QuickstartGateway start(String masters, @Nullable Integer port)
      throws IOException {
    Gateway.Provider provider = Gateway.provider().orElse(null);
    if (provider == null) {
      return null;
    }
    TlsSettings tls = Credentials.processDefault().settings();
    GatewaySettings settings =
        GatewaySettings.onLoopback(
            masters, tls, port != null ? port : new Ports().freeRange(GatewaySettings.PORTS));
    return new QuickstartGateway(
        provider.start(settings, "the defaults\n", new AdminGuard("", caller -> false)), tls);
  }

  void describe(Grid servers) {
    servers.row("gateway", gateway.address(), AdminClient.url(gateway.httpAddress()) + "/", null);
  }

  /** Returns a command that lists the demonstration's files, with a key if one is needed. */
  String command(OnceFs fs) throws OnceFsException {
    String list =
        "aws s3 ls s3:/" + Demonstration.DIRECTORY + "/ --endpoint-url " + gateway.endpoint();
    AccessKeys keys = new AccessKeys(fs);
    Path certificates = tls.directory();
    if (certificates == null && !keys.areRequired()) {
      return list + " --no-sign-request";
    }
    AccessKey key =
        keys.list().stream().filter(each -> each.user().equals(USER)).findFirst().orElse(null);
    if (key == null) {
      key = keys.create(USER, List.of());
    }
    return "AWS_ACCESS_KEY_ID="
        + key.id()
        + " AWS_SECRET_ACCESS_KEY="
        + key.secret()
        + " "
        + list
        + (certificates == null
            ? ""
            : " --ca-bundle " + ShellQuote.of(certificates.resolve("gateway/ca.crt")));
  }

  @Override
  public void close() {
    gateway.close();
  }
}
