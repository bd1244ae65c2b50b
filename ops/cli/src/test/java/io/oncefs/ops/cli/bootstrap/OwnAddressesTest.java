package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.Ran;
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
  private final List<String> said = new ArrayList<>();

  @Test
  void anAddressIsWaitedForWhileTheNetworkComesUp() throws Exception {
    Iterator<Boolean> up = List.of(false, false, true).iterator();
    new OwnAddresses(host -> up.next(), Duration.ofSeconds(60), said::add)
        .awaitOneOf(List.of("host1"));
    assertTrue(!up.hasNext());
    assertEquals(List.of("waiting for host1 to be an address of this machine"), said);
  }

  @Test
  void oneThatIsThereIsEnough() throws Exception {
    new OwnAddresses("host2"::equals, Duration.ZERO, said::add)
        .awaitOneOf(List.of("host1", "host2"));
    assertEquals(List.of(), said);
  }

  @Test
  void whereAQuorumWasMadeItsMastersWaitForTheNetwork(@TempDir Path directory) throws Exception {
    String[] line = {
      "bootstrap-quorum", "--cluster=t", "--timeout=0", "--dir=" + directory, "10.9.9.1:9640"
    };
    String waits = "waiting for 10.9.9.1";
    Ran elsewhere = Ran.command(line);
    assertFalse(elsewhere.err().contains(waits), elsewhere.toString());
    ClusterFile.write(
        directory.resolve("oncefs.conf"),
        new Quorum(new ClusterId(new Id128(1, 2)), List.of("10.9.9.1:9640")));
    Ran here = Ran.command(line);
    assertTrue(here.err().contains(waits), here.toString());
    assertEquals(2, here.exit(), here.toString());
  }
}
