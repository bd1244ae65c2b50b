package io.oncefs.ops.cli.doctor;

/**
 * The result of one check.
 *
 * @param subject the host, address or directory that was checked
 * @param fix what to do about it; empty if the status is OK
 */
record CheckResult(Status status, String check, String subject, String finding, String fix) {
  enum Status {
    OK,
    /** The cluster works, but less safely or more slowly than it should. */
    WARN,
    FAIL
  }

  static CheckResult ok(String check, String subject, String finding) {
    return new CheckResult(Status.OK, check, subject, finding, "");
  }

  static CheckResult warn(String check, String subject, String finding, String fix) {
    return new CheckResult(Status.WARN, check, subject, finding, fix);
  }

  static CheckResult fail(String check, String subject, String finding, String fix) {
    return new CheckResult(Status.FAIL, check, subject, finding, fix);
  }
}
