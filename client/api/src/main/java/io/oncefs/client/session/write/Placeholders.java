package io.oncefs.client.session.write;

import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers which of a writer's records are {@linkplain IdempotencyRecord#isPlaceholder
 * placeholders}. A chunkserver of version 0.2.0 does not say, so any empty record that it reports
 * may be one.
 */
final class Placeholders {

  private final Set<Long> certain = new HashSet<>();
  private final Set<Long> possible = new HashSet<>();

  void add(FoundRecords page) {
    List<Long> reported = page.placeholders();
    if (reported != null) {
      certain.addAll(reported);
    } else {
      page.results().stream()
          .filter(each -> each.kind() == RecordKind.APPEND && each.length() == 0)
          .forEach(each -> possible.add(each.sequence()));
    }
  }

  boolean is(long sequence) {
    return certain.contains(sequence);
  }

  boolean mayBe(long sequence) {
    return is(sequence) || possible.contains(sequence);
  }
}
