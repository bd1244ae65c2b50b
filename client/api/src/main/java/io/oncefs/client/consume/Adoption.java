package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the positions of a cursor to the files of an input, after either was copied or moved.
 *
 * <p>A file keeps its own position if it has one. Otherwise it takes that of the file to which its
 * first chunk was written, or else that of a file with its path. A path alone can mislead after a
 * rotation, so the last bytes that were read are compared while the earlier file still has them.
 */
final class Adoption {
  private static final int SAMPLE_BYTES = 4 << 10;
  private static final Set<Failure.Kind> UNREACHABLE =
      Set.of(Failure.Kind.NOT_FOUND, Failure.Kind.PERMISSION_DENIED);

  /**
   * The new position in a file, and the old one that it continues, if any.
   *
   * @param whole whether the file is known to have all unread records of the old position's file
   */
  private record Match(Position position, @Nullable Position old, boolean whole) {}

  private final InputContext context;
  private final InputRules rules;
  private final CursorSnapshot snapshot;
  private final Map<Position.Key, Position> byKey = new LinkedHashMap<>();

  /** The positions of the files that are not listed, by name, and the newest file first. */
  private final Map<String, List<Position>> byName = new HashMap<>();

  Adoption(InputContext context, InputRules rules, CursorSnapshot snapshot) {
    this.context = context;
    this.rules = rules;
    this.snapshot = snapshot;
    snapshot.cursor().positions().forEach(each -> byKey.put(each.key(), each));
  }

  CompletableFuture<ConsumerReset.Outcome> run() {
    return InputWalk.list(context, rules.input())
        .thenCompose(this::matchAll)
        .thenCombine(lastOfOriginal(), this::outcome);
  }

  private CompletableFuture<List<Match>> matchAll(InputPath.Listing listing) {
    Set<Position.Key> listed =
        listing.files().stream().map(rules::keyOf).collect(Collectors.toSet());
    byKey.values().stream()
        .filter(each -> !listed.contains(each.key()))
        .sorted(Comparator.comparingLong(each -> -each.key().file()))
        .forEach(each -> byName.computeIfAbsent(each.name(), name -> new ArrayList<>()).add(each));
    return Steps.map(listing.files(), this::match);
  }

  private CompletableFuture<Match> match(FileStatus file) {
    Position start = rules.startOf(file);
    Position own = byKey.get(start.key());
    if (own != null) {
      return completedFuture(new Match(own.foundAs(start.key(), start.name()), own, true));
    }
    return context
        .session()
        .ask(
            new MasterRequest.ListChunks(file.file(), file.firstOffset(), 1),
            MasterReply.Chunks.class)
        .thenApply(page -> candidates(start, page.chunks()))
        .thenCompose(
            candidates ->
                MeasuredFile.open(context.session(), file.file())
                    .thenCompose(copy -> firstThatFits(start, copy, candidates)));
  }

  private Iterator<Position> candidates(Position start, List<ChunkInfo> firstChunks) {
    Stream<Position> sources =
        firstChunks.stream()
            .filter(each -> each.start() - each.offsetInChunk() == each.description().start())
            .flatMap(
                each ->
                    Stream.ofNullable(
                        byKey.get(
                            new Position.Key(
                                context.cluster(), each.description().file().value()))));
    return Stream.concat(sources, byName.getOrDefault(start.name(), List.of()).stream())
        .sorted(Comparator.comparing(Position::complete))
        .iterator();
  }

  private CompletableFuture<Match> firstThatFits(
      Position start, MeasuredFile copy, Iterator<Position> candidates) {
    if (!candidates.hasNext()) {
      return completedFuture(new Match(start, null, true));
    }
    Position old = candidates.next();
    long offset = Math.min(old.offset(), copy.measurement().length());
    Position position = start.since(old.sinceMillis()).at(offset, copy.measurement().revisions());
    CompletableFuture<Optional<Match>> unverified =
        completedFuture(Optional.of(new Match(position, old, old.complete())));
    CompletableFuture<Optional<Match>> compared =
        old.key().cluster() != context.cluster()
            ? unverified
            : MeasuredFile.open(context.session(), old.file())
                .thenCompose(original -> compare(old, original, position, copy));
    return Steps.recover(compared, UNREACHABLE, () -> unverified)
        .thenCompose(
            match ->
                match
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> firstThatFits(start, copy, candidates)));
  }

  /** Returns no match if the copy lacks the bytes that were read. */
  private static CompletableFuture<Optional<Match>> compare(
      Position old, MeasuredFile original, Position position, MeasuredFile copy) {
    Measurement kept = original.measurement();
    long unchanged = old.unchangedBytes(kept.length(), kept.revisions());
    CompletableFuture<Boolean> hasUnread =
        unchanged == kept.length() || copy.measurement().length() < kept.length()
            ? completedFuture(unchanged == kept.length())
            : agreeBefore(kept.length(), original, copy);
    return agreeBefore(Math.min(position.offset(), unchanged), original, copy)
        .thenCombine(
            hasUnread,
            (same, whole) -> {
              // If the copy was made after the original was truncated, its later bytes have not
              // been read.
              Position next =
                  whole && unchanged < Math.min(kept.length(), position.offset())
                      ? position.at(unchanged, copy.measurement().revisions())
                      : position;
              return same ? Optional.of(new Match(next, old, whole)) : Optional.empty();
            });
  }

  /** Compares the last bytes before an offset, as far as both files still have them. */
  private static CompletableFuture<Boolean> agreeBefore(
      long offset, MeasuredFile one, MeasuredFile other) {
    long first = Math.max(one.measurement().firstOffset(), other.measurement().firstOffset());
    long from = Math.min(offset, Math.max(first, offset - SAMPLE_BYTES));
    return one.read(from, offset).thenCombine(other.read(from, offset), Arrays::equals);
  }

  /** Looks up the name of the file for which the cursor was written. */
  private CompletableFuture<LastCommit> lastOfOriginal() {
    long original = snapshot.cursor().notes().binding().originalId();
    return original == 0
        ? completedFuture(snapshot.last())
        : CursorLoader.lastCommit(
            context, snapshot.cursor().header().stem() + "-" + original, snapshot.file().file());
  }

  private ConsumerReset.Outcome outcome(List<Match> matches, LastCommit original) {
    List<String> report = new ArrayList<>();
    List<Position> positions = new ArrayList<>();
    Set<Position> unused = new LinkedHashSet<>(byKey.values());
    for (Match each : matches) {
      unused.remove(each.old());
      positions.add(each.position());
      report.add(
          pathOf(each.position())
              + (each.old() == null
                  ? " has no position, and is read from its start"
                  : " continues at offset " + each.position().offset())
              + (each.whole()
                  ? ""
                  : "; its original may have further records, which are not read"));
    }
    // The author of a copy is not known, so it must not lead to any file outside the input.
    for (Position each : unused) {
      if (!snapshot.isCopy()
          && !snapshot.isMoved()
          && snapshot.input().equals(rules.input().path())) {
        positions.add(each);
      } else {
        report.add(
            pathOf(each)
                + " was read up to offset "
                + each.offset()
                + ", but that file is not in the input, and is forgotten");
      }
    }
    Collections.sort(report);
    long sequence = snapshot.cursor().sequence();
    if (original.sequence() != sequence) {
      report.add(
          "these are the positions of commit "
              + sequence
              + " at "
              + Instant.ofEpochMilli(snapshot.cursor().committedMillis())
              + "; the records of "
              + (original.sequence() > sequence
                  ? "the later commits, up to " + original.sequence() + ","
                  : "any later commits")
              + " come again");
    }
    return ConsumerReset.Outcome.of(rules.input(), positions, report);
  }

  private String pathOf(Position position) {
    return rules.input().resolve(position.name());
  }
}
