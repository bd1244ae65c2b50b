package io.oncefs.common;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one user asks of a server. The rates are averages over the last 10 to 20 seconds.
 *
 * @param queuedRequests the requests that the server has not answered yet
 */
public record UserLoad(
    String user,
    long queuedRequests,
    long queuedBytes,
    double requestsPerSecond,
    double bytesPerSecond,
    double refusalsPerSecond) {
  /** The most users in a report. */
  public static final int USERS_MAX = 100;

  /** Adds up the loads of each user, and returns the users with the most requests first. */
  public static List<UserLoad> sum(Stream<UserLoad> loads) {
    return loads
        .collect(Collectors.toMap(UserLoad::user, each -> each, UserLoad::plus, TreeMap::new))
        .values()
        .stream()
        .sorted(
            Comparator.comparingDouble(
                    (UserLoad each) -> each.requestsPerSecond + each.refusalsPerSecond)
                .reversed())
        .limit(USERS_MAX)
        .toList();
  }

  private UserLoad plus(UserLoad other) {
    return new UserLoad(
        user,
        queuedRequests + other.queuedRequests,
        queuedBytes + other.queuedBytes,
        requestsPerSecond + other.requestsPerSecond,
        bytesPerSecond + other.bytesPerSecond,
        refusalsPerSecond + other.refusalsPerSecond);
  }
}
