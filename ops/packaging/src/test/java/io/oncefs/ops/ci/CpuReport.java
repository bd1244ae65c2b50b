package io.oncefs.ops.ci;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures the CPU time of each stage, module and test class of {@code .ci/run}, including the
 * servers and commands that they start. That script runs this file as a program, so it may use only
 * the JDK.
 *
 * <p>Servers detach from their parents, whose own counters therefore miss them. So this class
 * samples Linux's {@code /proc}, and recognizes a process by the variables that it has inherited.
 * It misses what a detached process uses after its last sample.
 */
public final class CpuReport {
  private static final int SAMPLE_MILLIS = 1_000;
  private static final double TICKS_PER_SECOND = 100;
  private static final int CLASSES_SHOWN = 40;

  private final Path project;
  private final Map<Account, NavigableMap<Long, Long>> ticksByMillis = new HashMap<>();
  private Map<Long, Usage> previous = Map.of();

  /**
   * Whom a process works for.
   *
   * @param fork the directory of a module and the number of its test process, as {@code DIR:N}; it
   *     is empty outside the tests
   */
  record Account(String stage, String fork) {}

  /**
   * One sample of a process.
   *
   * @param ticks the CPU time of the process, and of the children that it has waited for
   */
  record Usage(Account account, long parent, long ticks) {}

  CpuReport(Path project) {
    this.project = project;
  }

  /**
   * Takes the project's directory and a file. Samples the processes whose {@code CI_RUN} names that
   * file, and prints the report once the file is deleted.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    CpuReport report = new CpuReport(Path.of(args[0]).toRealPath());
    while (Files.exists(Path.of(args[1]))) {
      report.add(System.currentTimeMillis(), report.sample(args[1]));
      Thread.sleep(SAMPLE_MILLIS);
    }
    System.out.print(report.text());
  }

  /** Returns the processes of a run, by their ids. */
  Map<Long, Usage> sample(String run) throws IOException {
    Map<Long, Usage> processes = new HashMap<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path each : all) {
        long pid = Long.parseLong(each.getFileName().toString());
        String variables = "\0" + read(each.resolve("environ"));
        // A process loses its variables when it exits, but its parent may not have its time yet.
        Account account = previous.containsKey(pid) ? previous.get(pid).account() : null;
        if (variables.contains("\0CI_RUN=" + run + "\0")) {
          account =
              new Account(
                  find("\0CI_STAGE=([^\0]*)", variables), find("\0TEST_FORK=([^\0]*)", variables));
        }
        String stat = account == null ? "" : read(each.resolve("stat"));
        if (!stat.isEmpty()) {
          // The list begins at field 3 of proc_pid_stat(5). Fields 14 to 17 are the times.
          List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
          long ticks = fields.subList(11, 15).stream().mapToLong(Long::parseLong).sum();
          processes.put(pid, new Usage(account, Long.parseLong(fields.get(1)), ticks));
        }
      }
    }
    return processes;
  }

  /** Returns an empty string if the process has ended, or belongs to another user. */
  private static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException unreadable) {
      return "";
    }
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    return found.find() ? found.group(1) : "";
  }

  /** Charges the time that was used since the previous sample. */
  void add(long millis, Map<Long, Usage> processes) {
    processes.forEach((pid, now) -> {
      long before = previous.containsKey(pid) ? previous.get(pid).ticks() : 0;
      charge(now.account(), millis, now.ticks() - before);
    });
    // The time of a process that has ended appears again in its nearest living ancestor.
    previous.forEach((pid, before) -> {
      long heir = pid;
      while (!processes.containsKey(heir) && previous.containsKey(heir)) {
        heir = previous.get(heir).parent();
      }
      if (heir != pid && processes.containsKey(heir)) {
        charge(processes.get(heir).account(), millis, -before.ticks());
      }
    });
    previous = processes;
  }

  private void charge(Account account, long millis, long ticks) {
    ticksByMillis.computeIfAbsent(account, key -> new TreeMap<>()).merge(millis, ticks, Long::sum);
  }

  String text() throws IOException {
    Map<String, Long> stages = new TreeMap<>();
    Map<String, Long> modules = new TreeMap<>();
    ticksByMillis.forEach((account, ticks) -> {
      stages.merge(account.stage().isEmpty() ? "other" : account.stage(), sum(ticks), Long::sum);
      modules.merge(module(account), sum(ticks), Long::sum);
    });
    return table("the slowest test classes", classes(), CLASSES_SHOWN)
        + table("each module's tests", modules, modules.size())
        + table("each stage", stages, stages.size())
        + row("total", sum(stages));
  }

  private String module(Account account) {
    if (account.fork().isEmpty()) {
      return account.stage().equals("maven") ? "(compiling, linting and packaging)" : "(other)";
    }
    return project.relativize(Path.of(find("(.*):", account.fork()))).toString();
  }

  /** A class is charged from the previous report of its test process until its own report. */
  private Map<String, Long> classes() throws IOException {
    Map<String, Long> classes = new TreeMap<>();
    Map<Account, Long> chargedUntil = new HashMap<>();
    for (Path each : testReports()) {
      String xml = Files.readString(each, ISO_8859_1);
      Account account =
          new Account(
              "maven", property("basedir", xml) + ":" + property("oncefs.test.process", xml));
      if (ticksByMillis.containsKey(account)) {
        long from = chargedUntil.getOrDefault(account, 0L);
        long until = each.toFile().lastModified();
        chargedUntil.put(account, until);
        classes.merge(
            find("TEST-(.+)\\.xml", each.getFileName().toString()),
            sum(ticksByMillis.get(account).subMap(from, until)),
            Long::sum);
      }
    }
    return classes;
  }

  private List<Path> testReports() throws IOException {
    try (Stream<Path> files = Files.walk(project)) {
      return files
          .filter(each -> each.toString().matches(".*/target/\\w+-reports/TEST-.*\\.xml"))
          .sorted(Comparator.comparingLong(each -> each.toFile().lastModified()))
          .toList();
    }
  }

  private static String property(String name, String xml) {
    return find("<property name=\"" + Pattern.quote(name) + "\" value=\"([^\"]*)", xml);
  }

  private static long sum(Map<?, Long> ticks) {
    return ticks.values().stream().mapToLong(Long::longValue).sum();
  }

  private static String table(String title, Map<String, Long> ticks, int rows) {
    StringBuilder text = new StringBuilder("== CPU time of " + title + "\n");
    ticks.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(rows)
        .forEach(each -> text.append(row(each.getKey(), each.getValue())));
    return text.toString();
  }

  private static String row(String name, long ticks) {
    return String.format(Locale.ROOT, "%6.0f s  %s%n", ticks / TICKS_PER_SECOND, name);
  }
}
