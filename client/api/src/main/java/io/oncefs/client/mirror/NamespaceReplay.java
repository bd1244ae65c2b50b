package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.FeedReader.Delivery;
import io.oncefs.common.FileId;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedEvent.Kind;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies events other than commits. It copies the bytes of their files first, and then changes the
 * names. So a file that was published or renamed into place with its content never appears without
 * it.
 *
 * <p>A file that is large or cannot be read is postponed. The later events are then applied, and
 * the mirror counts as incomplete until that file has caught up.
 */
final class NamespaceReplay {
  private final Link link;
  private final ActiveFiles active;
  private final SourceSnapshots snapshots;
  private final Completeness completeness;

  NamespaceReplay(
      Link link, ActiveFiles active, SourceSnapshots snapshots, Completeness completeness) {
    this.completeness = completeness;
    this.snapshots = snapshots;
    this.link = link;
    this.active = active;
  }

  /**
   * Returns how many of the leading events can be applied together. A file that left and came back
   * needs a new copy.
   */
  static int groupSize(List<Delivery> events) {
    Set<FileId> removed = new HashSet<>();
    boolean treeRemoved = false;
    for (int i = 0; i < events.size(); i++) {
      FeedEvent event = events.get(i).event();
      boolean enters = event.kind() == Kind.MOVE_IN || event.kind() == Kind.EXISTING;
      if (event.kind() == Kind.COMMIT) {
        return i;
      } else if (enters && (treeRemoved || removed.contains(event.subject().file()))) {
        // The deletion of a replaced file stays with its replacement.
        return i > 1 && events.get(i - 1).event().kind() == Kind.DELETE ? i - 1 : i;
      } else if (isRemoval(event)) {
        removed.add(event.subject().file());
        treeRemoved |= event.subject().directory();
      }
    }
    return events.size();
  }

  private static boolean isRemoval(FeedEvent event) {
    return event.kind() == Kind.DELETE || event.kind() == Kind.MOVE_OUT;
  }

  static FeedEvent.Detail detailOf(FeedEvent event) {
    return Objects.requireNonNull(event.detail());
  }

  CompletableFuture<Void> apply(List<Delivery> group) {
    List<FeedEvent> ofFiles =
        group.stream()
            .map(Delivery::event)
            .filter(each -> !each.subject().directory() && !isRemoval(each))
            .toList();
    Map<FileId, MirrorStep.Activate> activations = new LinkedHashMap<>();
    for (FeedEvent each : ofFiles) {
      EntryState state = detailOf(each).state();
      activations.merge(
          each.subject().file(),
          new MirrorStep.Activate(
              each.subject().file(), state == null ? null : state.options(), copyOf(state)),
          (first, later) -> first.options() != null ? first : later);
    }
    return active
        .activate(activations.values())
        .thenCompose(activated -> {
          ofFiles.forEach(this::release);
          boolean listing =
              !completeness.isComplete()
                  || group.stream().anyMatch(each -> each.cursor().listing());
          ofFiles.forEach(each -> requireWholeIfArriving(each, listing));
          List<ActiveFile> files = active.among(activations.keySet());
          files.forEach(ActiveFile::onEvent);
          Set<FileId> awaited =
              ofFiles.stream()
                  .filter(each -> each.kind() != Kind.CREATE && each.kind() != Kind.OPEN)
                  .map(each -> each.subject().file())
                  .collect(Collectors.toSet());
          return active
              .pollOthersDuring(
                  link.inParallel(files, each -> catchUp(each, awaited.contains(each.copy.source))),
                  activations.keySet())
              .thenCompose(polled -> changeNames(group, files));
        });
  }

  private EntryState.@Nullable CopyOf copyOf(@Nullable EntryState state) {
    EntryState.Extras extras = state == null ? null : state.extras();
    return extras == null ? null : extras.copyOf();
  }

  /**
   * Copies a file, or postpones it.
   *
   * @param awaited whether an event promises its content. A new file or a new tail does not.
   */
  private CompletableFuture<?> catchUp(ActiveFile file, boolean awaited) {
    boolean hopeless = file.isBusy() && (file.late || !awaited);
    return (hopeless
            ? completedFuture(false)
            : active.await(file, file.poll(Long.MAX_VALUE), link.settings.patienceNanos()))
        .thenAccept(ended -> {
          if (awaited && (!ended || file.problem() != null)) {
            file.late = true;
            file.requireWhole();
          }
        });
  }

  /**
   * An event does not say which small transactions a file had in its open tail when it arrived.
   * During a listing, any event with a state may be the first about its file.
   */
  private void requireWholeIfArriving(FeedEvent event, boolean listing) {
    ActiveFile file = active.get(event.subject().file());
    boolean arrives =
        event.kind() == Kind.MOVE_IN
            || event.kind() == Kind.EXISTING
            || (listing && event.kind() != Kind.CREATE && detailOf(event).state() != null);
    if (file != null && arrives) {
      active.requireWhole(file);
    }
  }

  /** The commits within the sealed bytes of a file come before this event, so they are applied. */
  private void release(FeedEvent event) {
    ActiveFile file = active.get(event.subject().file());
    FeedEvent.Subject subject = event.subject();
    if (file != null) {
      file.copy.core.release(
          new Prefix(
              subject.offset() + (event.kind() == Kind.TRUNCATE ? 0 : subject.length()),
              detailOf(event).truncations()));
      if (detailOf(event).state() != null && file.copy.core.length() == 0) {
        file.copy.core.expectFrom(subject.offset());
      }
    }
  }

  private CompletableFuture<Void> changeNames(List<Delivery> group, List<ActiveFile> files) {
    List<MirrorStep> steps = new ArrayList<>(active.takeSettled(files));
    List<FileId> late =
        files.stream()
            .filter(each -> each.late && active.get(each.copy.source) == each)
            .map(each -> each.copy.source)
            .toList();
    late.forEach(each -> steps.add(new MirrorStep.Postpone(each)));
    for (int i = 0; i < group.size(); i++) {
      Delivery each = group.get(i);
      if (i + 1 < group.size() && awaitsReplacement(each.event(), group.get(i + 1).event(), late)) {
        continue;
      }
      MirrorStep step = stepFor(each.event());
      if (step instanceof MirrorStep.RemoveFile remove) {
        active.forget(remove.source());
      }
      if (step != null) {
        steps.add(step);
      }
      steps.add(completeness.progress(each.cursor()));
    }
    return link.apply(steps)
        .thenCompose(applied -> active.findHeld(late))
        .thenCompose(found ->
            steps.stream().anyMatch(MirrorStep.RemoveDirectory.class::isInstance)
                ? active.load()
                : Link.done());
  }

  /**
   * Returns whether a settled file is deleted for a late one, which replaces it once it is
   * complete.
   */
  private boolean awaitsReplacement(FeedEvent event, FeedEvent next, List<FileId> late) {
    return event.kind() == Kind.DELETE
        && !event.subject().directory()
        && active.get(event.subject().file()) == null
        && next.path().equals(event.path())
        && (next.kind() == Kind.PUBLISH
            || next.kind() == Kind.RENAME
            || next.kind() == Kind.MOVE_IN)
        && late.contains(next.subject().file());
  }

  private @Nullable MirrorStep stepFor(FeedEvent event) {
    FileId source = event.subject().file();
    String path = link.settings.relative(event.path());
    EntryState state = detailOf(event).state();
    boolean moves = event.kind() == Kind.MOVE_IN || event.kind() == Kind.RENAME;
    if (!detailOf(event).mirrored().isEmpty()) {
      return new MirrorStep.SetNames(detailOf(event).mirrored());
    } else if (isRemoval(event)) {
      return event.subject().directory()
          ? new MirrorStep.RemoveDirectory(path)
          : new MirrorStep.RemoveFile(source);
    } else if (state == null) {
      return null;
    } else if (event.subject().directory()) {
      return new MirrorStep.PlaceDirectory(
          path,
          event.from().isEmpty() ? "" : link.settings.relative(event.from()),
          snapshots.stateOfCopy(event, state),
          moves);
    }
    ActiveFile file = active.get(source);
    return file != null && file.isGone()
        ? new MirrorStep.RemoveFile(source)
        : new MirrorStep.PlaceFile(
            source, path, state, moves && file != null && !file.isWhole() && !file.late);
  }
}
