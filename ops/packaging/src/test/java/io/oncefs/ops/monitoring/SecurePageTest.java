package io.oncefs.ops.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.DeploymentTls;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.wire.security.Credentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Browses a secure cluster with Chromium. It runs only where {@link MonitoringTest} does. */
@Tag("long")
@EnabledIfSystemProperty(named = "oncefs.test.tools", matches = "true")
class SecurePageTest {
  @TempDir private Path directory;

  @AfterEach
  void forgetTheIdentity() {
    Credentials.setProcessDefault(Credentials.PLAINTEXT);
  }

  private static String run(DeploymentHome home, String line) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
    arguments.addAll(List.of("--config", home.configuration().toString()));
    CommandResult result = CommandResult.run(arguments.toArray(String[]::new));
    assertEquals(0, result.exit(), result.err());
    return result.out().strip();
  }

  private static void signIn(Browser browser, String token) throws Exception {
    browser.awaitText("login", "Sign in");
    browser.script("byId('token').value = arguments[0]; byId('login').requestSubmit()", token);
  }

  @Test
  void theFileBrowserShowsOnlyWhatTheUserMayList() throws Exception {
    DeploymentHome home = new DeploymentHome(directory.resolve("cluster"));
    DeploymentTls.create(home, "test", List.of());
    try (LocalCluster cluster = LocalCluster.start(home, 1, 1);
        Browser browser = new Browser(directory)) {
      run(home, "mkdir -p /alice/notes /bob/secret");
      run(home, "chown alice:dev /alice");
      run(home, "chmod 700 /alice /bob");
      browser.open("https://" + cluster.endpoints().get(0).http() + "/");
      browser.awaitText("files", "no client certificate or bearer token");

      signIn(browser, run(home, "token issue --user alice"));
      browser.awaitText("files", "alice/\\talice\\tdev\\t700");
      browser.awaitText("disks", "alice is not an administrator");
      browser.clickLink("alice/");
      browser.awaitText("files", "notes/");
      browser.clickLink("root");
      browser.awaitText("files", "bob/");
      browser.clickLink("bob/");
      browser.awaitText("files", "permission denied");

      signIn(browser, run(home, "token issue --user root --admin"));
      browser.awaitText("files", "secret/");
      browser.awaitText("disks", "chunkserver-\\d+\\tin service");
    }
  }
}
