package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.RaftTiming;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatisPropertiesTest {
  @ParameterizedTest
  @CsvSource({"a:1, 5000, 500", "a:1, 100, 100", "a:1 b:1 c:1, 5000, 5000"})
  void onlyALoneMasterShortensItsFirstElectionTimeout(String masters, long millis, long first) {
    MasterQuorum quorum =
        MasterQuorum.of(new ClusterId(new Id128(1, 1)), List.of(masters.split(" ", -1)));
    Duration timeout = Duration.ofMillis(millis);
    RaftProperties properties =
        RatisProperties.of(
            RatisConfig.standard(quorum, quorum.members().getFirst())
                .withTiming(new RaftTiming(timeout, timeout.multipliedBy(2), timeout)),
            Path.of("raft"));

    assertEquals(millis, Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS));
    assertEquals(first, Rpc.firstElectionTimeoutMin(properties).toLong(TimeUnit.MILLISECONDS));
    assertEquals(2 * first, Rpc.firstElectionTimeoutMax(properties).toLong(TimeUnit.MILLISECONDS));
  }
}
