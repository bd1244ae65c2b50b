package io.oncefs.ops.security;

import static io.oncefs.ops.security.SecureCluster.mode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FilePermissions;
import io.oncefs.client.TokenInfo;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.wire.security.CertificateIdentity;
import io.oncefs.wire.security.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class SecurityCommandsTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  @TempDir Path directory;

  private static CommandResult exits(int exit, String... arguments) {
    CommandResult result = CommandResult.run(arguments);
    assertEquals(exit, result.exit(), List.of(arguments) + ": " + result);
    return result;
  }

  /** Runs a line on the cluster, as its administrator unless the line says otherwise. */
  private static CommandResult run(int exit, String line) {
    return exits(exit, (line + " --config " + CLUSTER.home.configuration()).split(" "));
  }

  @Test
  void chmodAndChownChangeWhatStatShows() throws IOException {
    SecureCluster.write(CLUSTER.admin, "/d/e/f", "text");
    run(0, "chown -R alice:dev /d");
    run(0, "chmod -R g+w,o=,u+X /d");
    assertEquals("", run(0, "chmod +t /d/e").err());
    assertTrue(run(0, "ls -ld /d/e").out().matches("(?s).*rwxrwx--T +alice +dev .*"));
    run(0, "chmod 500 /d");
    run(0, "chmod +w /d");
    assertEquals(mode("700"), CLUSTER.admin.permissions("/d").mode());
    run(0, "chmod 770 /d");

    assertEquals("1770", run(0, "stat /d/e -o json").json().get("mode").asText());
    assertEquals(
        new FilePermissions("alice", "dev", mode("660")), CLUSTER.admin.permissions("/d/e/f"));
    assertTrue(run(2, "chmod 999 /d").err().contains("is not a mode"));
    run(2, "chown : /d");
    run(3, "chmod 700 /missing");
  }

  @Test
  void aTokenIsIssuedListedUsedAndRevoked() throws IOException {
    String token = run(0, "token issue --user carol --group dev,ops --lifetime 2h").out().strip();
    String asCarol = " -Doncefs.token=" + token;

    assertEquals("dev,ops", run(0, "whoami -o json" + asCarol).json().get("groups").asText());
    assertTrue(
        run(4, "mkdir /top" + asCarol)
            .err()
            .contains("/top: permission denied: carol needs w on /"));

    assertTrue(
        run(
                4,
                "append /new --once --follow "
                    + Files.createFile(directory.resolve("log"))
                    + asCarol)
            .err()
            .contains("/new: "));
    assertFalse(run(0, "config print" + asCarol).out().contains(token));
    assertFalse(run(2, "token revoke " + token).err().contains(token));
    assertTrue(run(0, "token ls").out().contains(TokenInfo.idOf(token)));
    run(0, "token renew " + TokenInfo.idOf(token));
    run(0, "token revoke " + TokenInfo.idOf(token));
    assertTrue(run(4, "whoami" + asCarol).err().contains("revoked"));
    run(0, "token rotate-key");
  }

  @Test
  void aCommandSaysWhatIsWrongWithItsCertificates() {
    assertTrue(run(4, "ls / -Doncefs.tls.dir=").err().contains("this port expects TLS"));
    assertTrue(run(2, "ls / -Doncefs.tls.dir=" + directory).err().contains("has no ca.crt"));
    assertTrue(run(2, "ls / -Doncefs.tls.dir= -Doncefs.token=x").err().contains("only over TLS"));
  }

  @Test
  void administrativeCommandsNeedAnAdministrator() throws IOException {
    String asErin = " -Doncefs.tls.dir=" + CLUSTER.issue(Role.CLIENT, "erin");

    for (String line :
        List.of(
            "raft status",
            "cluster health",
            "server ls",
            "balance stop",
            "server decommission 00000000-0000-0000-0000-000000000001")) {
      assertTrue(run(4, line + asErin).err().contains("permission denied: erin"), line);
    }
    String asToken = " -Doncefs.token=" + run(0, "token issue --admin").out().strip();
    for (String line : List.of("fsck /" + asErin, "fsck /" + asToken, "chunk verify 1" + asToken)) {
      assertTrue(run(4, line).err().contains("needs an administrator's certificate"));
    }
    assertTrue(run(11, "raft status -Doncefs.tls.dir=").err().contains("expects TLS"));
    // On a busy machine, the doctor asks to be run again.
    String report;
    int attempts = 0;
    do {
      report =
          CommandResult.run("doctor", "--config", CLUSTER.home.configuration().toString()).out();
    } while (report.contains("did not answer in time") && ++attempts < 5);
    assertFalse(report.contains("admin-http"), report);
  }

  @Test
  void pkiWritesPrivateKeysAndNeverReplacesItsCa() throws Exception {
    String pki = directory.resolve("pki").toString();
    exits(2, "pki", "init", pki, "--cluster", "prod", "../host");
    exits(3, "pki", "issue", pki, "--name", "alice");
    exits(0, "pki", "init", pki, "--cluster", "prod", "host1:9640,10.0.0.2", "[::1]:9640");
    exits(5, "pki", "init", pki, "--cluster", "prod");
    exits(2, "pki", "issue", pki, "--name", "../alice");
    exits(2, "pki", "rotate-ca", pki, "--step", "sign");
    exits(0, "pki", "issue", pki, "--name", "alice", "--group", "dev");
    exits(0, "pki", "renew", pki);

    assertEquals(
        "oncefs://prod/client/alice?groups=dev",
        CertificateIdentity.of(PemFiles.certificates(Path.of(pki, "users/alice/tls.crt"))[0])
            .uri());
    try (Stream<Path> files = Files.walk(Path.of(pki))) {
      List<Path> keys = files.filter(each -> each.toString().endsWith(".key")).toList();
      assertEquals(15, keys.size());
      for (Path key : keys) {
        assertEquals(
            "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
      }
    }
  }

  @Test
  void certificateFilesWorkAsEditorsSaveThem() throws IOException {
    Path issued = CLUSTER.issue(Role.CLIENT, "dave");
    for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
      String text = "A comment\n" + Files.readString(issued.resolve(name)).strip();
      Files.writeString(
          directory.resolve(name), text.replace("\n", " \r\n"), StandardCharsets.UTF_16);
    }
    assertTrue(run(0, "whoami -Doncefs.tls.dir=" + directory).out().contains("dave"));

    PrivateKey key =
        PemFiles.key(
            issued.resolve("tls.key"), PemFiles.certificates(issued.resolve("tls.crt"))[0]);
    byte[] sec1 = PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();
    Files.writeString(
        directory.resolve("tls.key"),
        "-----BEGIN EC PRIVATE KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(sec1)
            + "\n-----END EC PRIVATE KEY-----");
    assertTrue(run(0, "whoami -Doncefs.tls.dir=" + directory).out().contains("dave"));

    Files.writeString(
        directory.resolve("tls.key"),
        Files.readString(CLUSTER.adminDirectory().resolve("tls.key")));
    assertTrue(
        run(2, "whoami -Doncefs.tls.dir=" + directory)
            .err()
            .contains("is not the key of its certificate"));
  }

  @Test
  void anIssuerMatchesOnEveryHost() throws IOException {
    Map<String, String> ids = new HashMap<>();
    for (String issuer : List.of("ops@host1", "ops2")) {
      String asIssuer = " -Doncefs.tls.dir=" + CLUSTER.issue(Role.ADMIN, issuer);
      ids.put(issuer, run(0, "token issue -o json" + asIssuer).json().get("id").asText());
    }
    assertTrue(run(0, "token revoke --issuer op").err().contains("none was issued by op"));
    assertEquals(ids.get("ops@host1"), run(0, "token revoke --issuer ops -o plain").out().strip());
  }

  @Test
  void aUserCopiesIntoADirectoryThatItCannotList() throws IOException {
    String asFay = " -Doncefs.tls.dir=" + CLUSTER.issue(Role.CLIENT, "fay");
    SecureCluster.write(CLUSTER.admin, "/public/f", "text");
    CLUSTER.give("/dropbox", "alice", mode("733"));
    run(0, "cp /public/f /dropbox/" + asFay);
    run(0, "cp -r /public /dropbox" + asFay);
    assertEquals("text", SecureCluster.read(CLUSTER.admin, "/dropbox/public/f"));
  }
}
