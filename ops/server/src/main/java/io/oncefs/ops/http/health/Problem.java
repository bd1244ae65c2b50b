package io.oncefs.ops.http.health;

/**
 * A problem that needs an operator's attention.
 *
 * @param code a stable name, for alerts
 * @param count the number of affected items
 * @param severity {@code DEGRADED} if everything still works, or else {@code UNHEALTHY}
 * @param fix the command or action that resolves it
 */
public record Problem(String code, long count, String severity, String message, String fix) {
  public static final String DEGRADED = "DEGRADED";
  public static final String UNHEALTHY = "UNHEALTHY";
  public static final String HEALTHY = "HEALTHY";

  /** Reported only by the affected master, because the others do not know of it. */
  public static final String MASTER_DISK_FULL = "MASTER_DISK_FULL";

  /** Returns the worst severity, or {@code HEALTHY} if there is no problem. */
  static String worst(java.util.List<Problem> problems) {
    if (problems.isEmpty()) {
      return HEALTHY;
    }
    return problems.stream().anyMatch(each -> each.severity().equals(UNHEALTHY))
        ? UNHEALTHY
        : DEGRADED;
  }
}
