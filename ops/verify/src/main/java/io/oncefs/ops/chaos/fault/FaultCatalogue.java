package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.chaos.fault.ChaosFault.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists all faults. */
public final class FaultCatalogue {
  private FaultCatalogue() {}

  /** All of them. */
  public static List<ChaosFault> all() {
    return kinds().stream().flatMap(List::stream).toList();
  }

  private static List<List<ChaosFault>> kinds() {
    return List.of(
        ProcessFaults.all(),
        PartitionFaults.all(),
        DiskFaults.all(),
        CorruptionFaults.all(),
        SyncFaults.all(),
        ConnectionFaults.all(),
        Outages.all());
  }

  /** Those that a long run draws from. */
  public static List<ChaosFault> drawn() {
    return all().stream().filter(each -> each.span() != Span.BY_NAME).toList();
  }

  /** Those a short run has time for; the first ones are of different kinds, should it have less. */
  public static List<ChaosFault> brief() {
    List<List<ChaosFault>> kinds =
        kinds().stream()
            .map(kind -> kind.stream().filter(each -> each.span() == Span.SHORT).toList())
            .toList();
    List<ChaosFault> brief = new ArrayList<>();
    for (int i = 0; i < all().size(); i++) {
      for (List<ChaosFault> kind : kinds) {
        if (i < kind.size()) {
          brief.add(kind.get(i));
        }
      }
    }
    return brief;
  }

  public static Optional<ChaosFault> named(String name) {
    return all().stream().filter(each -> each.name().equals(name)).findFirst();
  }
}
