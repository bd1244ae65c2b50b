package io.oncefs.ops.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.ci.CpuReport.Account;
import io.oncefs.ops.ci.CpuReport.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CpuReportTest {
  @TempDir private Path project;

  private void writeTestReport(String testClass, long millis) throws IOException {
    Path reports = Files.createDirectories(project.resolve("module/target/surefire-reports"));
    String xml =
        """
        <property name="basedir" value="%s"/>
        <property name="oncefs.test.process" value="1"/>
        """
            .formatted(project.resolve("module"));
    Path file = Files.writeString(reports.resolve("TEST-" + testClass + ".xml"), xml);
    Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
  }

  @Test
  void countsChildrenAndDetachedServersOnce() throws IOException {
    Account maven = new Account("maven", "");
    Account tests = new Account("maven", project.resolve("module") + ":1");
    CpuReport report = new CpuReport(project);

    // Maven (10) runs the tests (11), which run a command (12) and a detached server (13).
    report.add(
        1_000,
        Map.of(
            10L, new Usage(maven, 1, 100),
            11L, new Usage(tests, 10, 200),
            12L, new Usage(tests, 11, 400),
            13L, new Usage(tests, 1, 800)));
    writeTestReport("FirstTest", 2_000);
    // The command and the server have ended, and the tests have used three more seconds.
    report.add(3_000, Map.of(10L, new Usage(maven, 1, 100), 11L, new Usage(tests, 10, 900)));
    writeTestReport("SecondTest", 4_000);
    report.add(5_000, Map.of(10L, new Usage(maven, 1, 1_000)));

    assertEquals(
        """
        == CPU time of the slowest test classes
            14 s  FirstTest
             3 s  SecondTest
        == CPU time of each module's tests
            17 s  module
             1 s  (compiling, linting and packaging)
        == CPU time of each stage
            18 s  maven
            18 s  total
        """,
        report.text());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void findsOnlyTheProcessesOfItsRun() throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "echo; read line");
    builder
        .environment()
        .putAll(Map.of("CI_RUN", project.toString(), "CI_STAGE", "upgrade", "TEST_FORK", "dir:2"));
    Process process = builder.start();
    try {
      assertEquals('\n', process.getInputStream().read());
      Map<Long, Usage> found = new CpuReport(project).sample(project.toString());
      assertEquals(Set.of(process.pid()), found.keySet());
      assertEquals(new Account("upgrade", "dir:2"), found.get(process.pid()).account());
      assertEquals(ProcessHandle.current().pid(), found.get(process.pid()).parent());
    } finally {
      process.destroyForcibly();
    }
  }
}
