package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.RecordEnds;
import io.oncefs.common.Slice;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the positions at which a reader without any begins. Both calls fail if the input is
 * missing.
 */
public final class StartPositions {
  private StartPositions() {}

  /** Returns the position at offset 0 of each file. */
  public static CompletableFuture<List<Position>> atZero(InputContext context, String path) {
    InputRules rules = context.rules(path, false, InputRules.SKIP_LOST);
    return InputWalk.list(context, rules.input())
        .thenApply(listing -> listing.files().stream().map(rules::startOf).toList());
  }

  /** Returns the position at the first readable offset or at the end of each file, as is set. */
  public static CompletableFuture<List<Position>> of(InputContext context, String path) {
    InputRules rules = context.rules(path, false, InputRules.SKIP_LOST);
    return InputWalk.list(context, rules.input())
        .thenCompose(listing -> Steps.map(listing.files(), each -> in(context, rules, each)));
  }

  private static CompletableFuture<Position> in(
      InputContext context, InputRules rules, FileStatus file) {
    Position first = rules.startOf(file).at(file.firstOffset(), file.revisions());
    if (!rules.settings().fromEnd()) {
      return completedFuture(first);
    }
    FileLookup lookup =
        new FileLookup(context, new Probe(first, 0, file.path(), Probe.Scope.MEASURE, null));
    CompletableFuture<Position> last =
        lookup
            .measureListed()
            .thenCompose(
                found ->
                    endOf(lookup.file(), found.measurement(), rules.settings().framing())
                        .thenApply(
                            end ->
                                first
                                    .at(end, found.measurement().revisions())
                                    .since(found.millis())));
    return Steps.recover(last, InputPath.ABSENT, () -> completedFuture(first));
  }

  /** Returns the offset after the last complete line, or else the end of the file. */
  private static CompletableFuture<Long> endOf(
      MeasuredFile file, Measurement measured, Framing framing) {
    long length = measured.length();
    if (measured.finished() || framing != Framing.LINES) {
      return completedFuture(length);
    }
    long from = Math.max(measured.firstOffset(), length - RecordScanner.LOOK_BACK_BYTES);
    return file.read(from, length)
        .thenApply(
            bytes -> {
              long end = from + RecordScanner.lastLineFeed(bytes) + 1;
              for (RecordEnds.End each : measured.ends().ends()) {
                long start = each.offset() - each.count();
                if (start >= end
                    && each.offset() <= length
                    && each.follows(Slice.of(bytes, (int) (start - from), each.count()))) {
                  end = each.offset();
                }
              }
              return end == from && from > measured.firstOffset() ? length : end;
            });
  }
}
