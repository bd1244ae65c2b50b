package io.oncefs.ops.cli.transaction;

import io.oncefs.client.CommitResult;
import io.oncefs.client.TransactionInfo;
import io.oncefs.client.TransactionPart;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints a transaction: its fields, and then a table of its parts. */
final class TransactionOutput {

  private TransactionOutput() {}

  static void print(OutputOptions options, CommitResult result) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", result.id() == 0 ? null : result.id());
    fields.put("state", TransactionInfo.State.COMMITTED.name());
    fields.put("duplicate", result.duplicate());
    print(options, fields, result.parts());
  }

  static void print(OutputOptions options, TransactionInfo info) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", info.id());
    fields.put("state", info.state().name());
    fields.put("name", info.name().isEmpty() ? null : info.name());
    fields.put("sequence", info.name().isEmpty() ? null : info.sequence());
    fields.put("created", time(info.createdMillis()));
    fields.put("deadline", time(info.deadlineMillis()));
    print(options, fields, info.parts());
  }

  private static void print(
      OutputOptions options, Map<String, @Nullable Object> fields, List<TransactionPart> parts) {
    Grid grid = Grid.of("offset", "length", "path");
    List<Map<String, @Nullable Object>> objects = new ArrayList<>();
    for (TransactionPart each : parts) {
      Map<String, @Nullable Object> part = new LinkedHashMap<>();
      part.put("offset", each.offset() < 0 ? null : each.offset());
      part.put("length", each.length());
      part.put("path", each.path().isEmpty() ? null : each.path());
      objects.add(part);
      grid.row(part.values().toArray());
    }
    if (options.wantsJson()) {
      fields.put("parts", objects);
    }
    options.output().print(fields);
    if (!options.wantsJson() && !parts.isEmpty()) {
      options.output().print(grid);
    }
  }

  static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
