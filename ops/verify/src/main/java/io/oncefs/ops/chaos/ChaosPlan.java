package io.oncefs.ops.chaos;

import io.oncefs.ops.chaos.fault.ChaosFault;
import io.oncefs.ops.chaos.fault.FaultCatalogue;
import io.oncefs.ops.chaos.testbed.Requirement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a run does.
 *
 * @param work an empty directory for the cluster
 * @param report a directory for the report and the history
 * @param time all of it, the start of the cluster and the check included
 * @param named only these faults; empty for all that fit
 * @param times how often each named fault
 * @param seed chooses the order of a long run, and what single faults leave to chance
 * @param syncing false for the control run that must lose data
 */
public record ChaosPlan(
    Path work,
    Path report,
    Duration time,
    List<ChaosFault> named,
    int times,
    long seed,
    boolean syncing) {
  private static final Duration LONG = Duration.ofMinutes(5);

  /** Of a short run, for the check at its end. */
  private static final Duration CHECK = Duration.ofSeconds(14);

  private static final int FILES_MAX = 2;
  private static final long CHECK_LIMIT_SECONDS = 60;
  private static final int CYCLES_MAX = 1_000;

  public ChaosPlan {
    named = List.copyOf(named);
  }

  /** The faults in the order they are tried; a run ends when its time is over. */
  List<ChaosFault> schedule() {
    List<ChaosFault> schedule = new ArrayList<>();
    if (!named.isEmpty()) {
      for (int i = 0; i < times; i++) {
        schedule.addAll(named);
      }
    } else if (time.compareTo(LONG) < 0) {
      schedule.addAll(FaultCatalogue.brief());
    } else {
      SplittableRandom random = new SplittableRandom(seed);
      for (int i = 0; i < CYCLES_MAX; i++) {
        schedule.addAll(shuffled(FaultCatalogue.drawn(), random));
      }
    }
    return schedule;
  }

  /** How many faults there are to try. */
  int kinds() {
    return (int) schedule().stream().map(ChaosFault::name).distinct().count();
  }

  /**
   * Why a fault is not tried; empty if it is. A control run shows what power cuts do to servers
   * whose syncs do nothing: without either it would prove nothing.
   *
   * @param missing why something cannot be had here; empty if it can
   */
  Optional<String> obstacle(ChaosFault fault, Function<Requirement, Optional<String>> missing) {
    if (!syncing && !fault.needs().contains(Requirement.POWER)) {
      return Optional.of("a control run cuts power");
    }
    Stream<Requirement> needs = fault.needs().stream();
    return (syncing ? needs : Stream.concat(needs, Stream.of(Requirement.SYNCS)))
        .flatMap(need -> missing.apply(need).stream())
        .findFirst();
  }

  private static List<ChaosFault> shuffled(List<ChaosFault> faults, SplittableRandom random) {
    List<ChaosFault> left = new ArrayList<>(faults);
    List<ChaosFault> shuffled = new ArrayList<>();
    while (!left.isEmpty()) {
      shuffled.add(left.remove(random.nextInt(left.size())));
    }
    return shuffled;
  }

  /** When no fault may begin any more, counted from the start. */
  Duration lastFault() {
    return time.minus(CHECK);
  }

  /** How long the check waits for a file's replicas to be made again. */
  Duration repair() {
    return Duration.ofSeconds(time.compareTo(LONG) < 0 ? 10 : 120);
  }

  /** How long the whole check may take, that wait included. */
  Duration check() {
    return repair().multipliedBy(FILES_MAX).plusSeconds(CHECK_LIMIT_SECONDS);
  }

  /** Between two appends of one writer: a long run has a long history to check. */
  Duration pace() {
    return Duration.ofMillis(time.compareTo(LONG) < 0 ? 12 : 30);
  }

  /** The line that does the same fault again. */
  static String again(String fault) {
    return "ops/chaos/run --fault " + fault;
  }
}
