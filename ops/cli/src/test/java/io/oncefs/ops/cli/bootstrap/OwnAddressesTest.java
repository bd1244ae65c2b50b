package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnAddressesTest {
  private final List<String> messages = new ArrayList<>();

  @Test
  void anAddressIsWaitedForWhileTheNetworkComesUp() throws Exception {
    Iterator<Boolean> up = List.of(false, false, true).iterator();
    new OwnAddresses(host -> up.next(), Duration.ofSeconds(60), messages::add)
        .awaitOneOf(List.of("host1"));
    assertTrue(!up.hasNext());
    assertEquals(List.of("waiting for host1 to be an address of this machine"), messages);
  }

  @Test
  void doesNotWaitIfAnyAddressIsLocal() throws Exception {
    new OwnAddresses("host2"::equals, Duration.ZERO, messages::add)
        .awaitOneOf(List.of("host1", "host2"));
    assertEquals(List.of(), messages);
  }

  @Test
  void onlyAnExistingQuorumWaitsForTheNetwork(@TempDir Path directory) throws Exception {
    String[] line = {
      "bootstrap-quorum", "--cluster=t", "--timeout=0", "--dir=" + directory, "10.9.9.1:9640"
    };
    String waits = "waiting for 10.9.9.1";
    CommandResult fresh = CommandResult.run(line);
    assertFalse(fresh.err().contains(waits), fresh.toString());
    ClusterFile.write(
        directory.resolve("oncefs.conf"),
        new Quorum(new ClusterId(new Id128(1, 2)), List.of("10.9.9.1:9640")));
    CommandResult existing = CommandResult.run(line);
    assertTrue(existing.err().contains(waits), existing.toString());
    assertEquals(2, existing.exit(), existing.toString());
  }
}
