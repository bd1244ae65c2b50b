package io.oncefs.ops.cli.file.follow;

import io.oncefs.ops.cli.file.follow.LogDirectory.Copy;
import io.oncefs.ops.cli.file.follow.LogFile.Listed;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole lines from a local log and its rotated copies, in order.
 *
 * <p>Each poll lists the copies, and finds the <i>anchor</i>: the oldest file after the {@link
 * Watermark} that matches the {@link Fingerprint}. Reading continues from there. A running reader
 * therefore behaves like one that was just started from the stored position and watermark.
 *
 * <p>A rotation takes several steps. When the files could be between two of them, the reader waits.
 */
final class LogReader implements Closeable {
  /** How long after its last write a copy may be incomplete, or its log not yet truncated. */
  static final long SETTLE_MILLIS = 5_000;

  /** How many polls must see that a file is missing before that is reported. */
  private static final int DOUBT_POLLS = 3;

  /** How many polls wait for logrotate's renamecopy to make its copy. */
  private static final int TRANSIT_POLLS = 50;

  private static final byte[] NOTHING = new byte[0];

  /**
   * How to read.
   *
   * @param idlePollsMax how often a renamed file must be found unchanged before it is left, because
   *     a program writes to it until it reopens its log
   * @param clock the time in milliseconds, as the file system has it
   * @param gaps receives a message whenever lines may be missing
   */
  record Options(CopyMode mode, int idlePollsMax, LongSupplier clock, Consumer<String> gaps) {}

  /** How a file relates to the copy before it. */
  private enum Succession {
    CONTINUES,
    FOLLOWS,
    UNDECIDED
  }

  private final LogDirectory directory;
  private final Options options;
  private final OpenFiles files = new OpenFiles();

  private long generation;
  private Fingerprint shipped;
  private Watermark watermark;

  /** The file that was read last. It is still read after it was deleted. */
  private @Nullable LogFile source;

  /** The key of the source, if it was the log when it was read. */
  private @Nullable Object sourceLogKey;

  private final Set<Object> reportedLateKeys = new HashSet<>();
  private boolean reportedSeparateLogs;

  /** The times of the log when it was last found empty, and of the copy that it has become. */
  private long emptyLogMillis = -1;

  private long emptyCopyMillis = -1;

  private @Nullable Watermark reportedWatermark;
  private boolean waiting;
  private int idlePolls;
  private int doubtPolls;
  private int transitPolls;

  /** The listing of the current poll: all copies, those that are not empty, and the log. */
  private List<Copy> listing = List.of();

  private List<Copy> copies = List.of();
  private @Nullable Listed log;

  /**
   * Continues after a position.
   *
   * @param generation 0 if nothing was shipped yet
   * @param watermark the watermark of that generation or a later one
   */
  LogReader(
      LogDirectory directory,
      long generation,
      Fingerprint shipped,
      Watermark watermark,
      Options options) {
    this.directory = directory;
    this.generation = generation;
    this.shipped = shipped;
    this.watermark = watermark;
    this.options = options;
  }

  /** Returns the position after the bytes that were returned last. */
  LogPosition position() {
    return new LogPosition(generation, shipped.end());
  }

  /** Returns the watermark, which must be stored before the bytes that were returned last. */
  Watermark watermark() {
    return watermark;
  }

  /** Whether the position is in the middle of a line. */
  boolean isInsideLine() {
    byte[] tail = shipped.tail();
    return tail.length > 0 && tail[tail.length - 1] != '\n';
  }

  /** Whether the last poll returned nothing only because a rotation may be in progress. */
  boolean isWaiting() {
    return waiting;
  }

  /**
   * Returns the next lines, or no bytes if there is no complete line yet. Only a line longer than
   * {@code max} and the last line of a rotated file are returned without a newline.
   */
  byte[] poll(int max) throws IOException {
    waiting = false;
    watchLinks();
    log = directory.log();
    if (source != null && isSourceRotated() && shipped.matches(source)) {
      byte[] lines = wholeLines(source.read(shipped.end(), max), max);
      if (lines.length > 0) {
        return consume(lines);
      }
    }
    listing = directory.copies();
    copies = listing.stream().filter(each -> each.file().size() > 0).toList();
    transitPolls = listing.stream().anyMatch(Copy::isInTransit) ? transitPolls + 1 : 0;
    try {
      if ((transitPolls > 0 && transitPolls <= TRANSIT_POLLS) || !isListingCurrent()) {
        return await();
      }
      if (mayBeSeparateLogs()) {
        return awaitLog();
      }
      int anchor = findAnchor();
      return anchor < 0 ? readWithoutAnchor(max) : readFrom(anchor, max);
    } catch (NoSuchFileException rotated) {
      return await();
    }
  }

  /** Notices when the log's links change. Call it regularly while the log is not polled. */
  void watchLinks() throws IOException {
    if (directory.links().watch(options.clock().getAsLong())) {
      options
          .gaps()
          .accept(
              directory.path()
                  + " was pointed at another file while it was not watched; a third file that it"
                  + " may have named in between is not shipped");
    }
  }

  private boolean isSourceRotated() {
    return log == null || !log.key().equals(sourceLogKey);
  }

  private boolean isListingCurrent() throws IOException {
    Listed now = directory.log();
    return (now == null ? log == null : log != null && now.key().equals(log.key()))
        && listing.equals(directory.copies());
  }

  private byte[] await() {
    waiting = true;
    return NOTHING;
  }

  /** Whether the position's file was rotated and read to its end. */
  private boolean isFinished() {
    return watermark.generation() > generation;
  }

  /** Returns a copy, or the log for the index after the last copy. */
  private @Nullable Listed listed(int index) {
    return index < copies.size() ? copies.get(index).file() : log;
  }

  /** Returns the index of the position's file, or -1. */
  private int findAnchor() throws IOException {
    if (generation == 0) {
      return -1;
    }
    for (int i = copies.size() - 1; i >= 0 && isFinished(); i--) {
      if (copies.get(i).modifiedMillis() == watermark.millis() && matches(i)) {
        reportLateWrites(i);
        return i;
      }
    }
    for (int i = 0; i < copies.size(); i++) {
      if (isAfterWatermark(i) && matches(i) && (!isFinished() || mayBeTheFinishedFile(i))) {
        reportLateWrites(i);
        return i;
      }
    }
    if (!isFinished() && matches(copies.size())) {
      reportLateWrites(copies.size());
      return copies.size();
    }
    // Search the other copies too, because modification times can be equal or go backwards. This
    // needs a tail, or any copy that is long enough would match.
    for (int i = copies.size() - 1; i >= 0 && shipped.tail().length > 0 && !isFinished(); i--) {
      if (!isAfterWatermark(i) && matches(i)) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Whether a matching copy can be the finished file, written to again. Then it has all that was
   * shipped, and does not follow an empty copy that the watermark has passed.
   */
  private boolean mayBeTheFinishedFile(int index) throws IOException {
    Copy copy = copies.get(index);
    return files.get(copy.file()).size() >= shipped.end()
        && listing.subList(0, listing.indexOf(copy)).stream()
            .noneMatch(
                each -> each.file().size() == 0 && each.modifiedMillis() == watermark.millis());
  }

  private boolean isAfterWatermark(int index) {
    return copies.get(index).modifiedMillis() > watermark.millis();
  }

  private boolean matches(int index) throws IOException {
    Listed listed = listed(index);
    return listed != null
        && (index < copies.size()
            ? shipped.matchesCopy(files.get(listed))
            : shipped.matches(files.get(listed)));
  }

  /** Reports writes to the copies before the anchor, and moves the watermark past those copies. */
  private void reportLateWrites(int anchor) throws IOException {
    // Without a log, the anchor counts as finished whenever it is quiet.
    for (int index = 0; index < anchor && (!isFinished() || log == null); index++) {
      boolean comparable =
          index == anchor - 1 || (copies.get(index).isPlain() && copies.get(index + 1).isPlain());
      if (isAfterWatermark(index) && comparable) {
        reportLateWrite(copies.get(index).file(), Objects.requireNonNull(listed(index + 1)));
      }
    }
  }

  private void reportLateWrite(Listed before, Listed next) throws IOException {
    // A copy of the next file's beginning is too short to match, and may still be in the making.
    if (before.compression() == null && CopyMode.startsWith(files.get(next), files.get(before))) {
      return;
    }
    if (!isListingCurrent()) {
      throw new NoSuchFileException(before.path().toString());
    }
    reportedLateKeys.retainAll(copies.stream().map(each -> each.file().key()).toList());
    if (before.compression() == null && reportedLateKeys.add(before.key())) {
      options
          .gaps()
          .accept(before.path() + " changed after the next file was begun; that is not shipped");
    }
    if (!isFinished()) {
      watermark = new Watermark(generation, before.modifiedMillis());
    }
  }

  /**
   * Whether the highest number is the newest copy, although there is no log. Programs that number
   * upwards replace their log at once, but separate logs with numbered names often look like this.
   */
  private boolean mayBeSeparateLogs() {
    return log == null
        && copies.size() > 1
        && copies.stream().allMatch(each -> each.isPlain() && each.number() >= 0)
        && copies.stream().map(each -> each.file().path().getParent()).distinct().count() == 1
        && copies.get(0).number() < copies.get(1).number();
  }

  /** Ships nothing until the log exists, because each change of their order would repeat a file. */
  private byte[] awaitLog() {
    if (doubtPolls++ < DOUBT_POLLS) {
      return await();
    } else if (!reportedSeparateLogs) {
      reportedSeparateLogs = true;
      options
          .gaps()
          .accept(
              "the numbered files of "
                  + directory.path()
                  + " are not shipped until it exists, because they may be separate logs; if they"
                  + " are, follow '"
                  + directory.path()
                  + ".*'");
    }
    return NOTHING;
  }

  /** Reads on in the anchor, or else in the files after it. */
  private byte[] readFrom(int anchor, int max) throws IOException {
    for (int index = anchor; ; index++) {
      byte[] lines = read(index, max);
      if (lines.length > 0 || waiting || index == copies.size()) {
        return lines;
      }

      Copy copy = copies.get(index);
      boolean wasLast =
          isFinished()
              && (copy.modifiedMillis() == watermark.millis() || index + 1 == copies.size());
      Succession next = wasLast ? Succession.FOLLOWS : succession(index, shipped);
      if (next == Succession.UNDECIDED) {
        return await();
      }
      if (next == Succession.FOLLOWS) {
        return leave(index, max);
      }
      if (!isFinished() && isSettled(copy) && isAfterWatermark(index)) {
        watermark = new Watermark(generation, copy.modifiedMillis());
      }
    }
  }

  /** Reads the whole lines after the position. */
  private byte[] read(int index, int max) throws IOException {
    Listed listed = listed(index);
    if (listed == null) {
      return NOTHING;
    }
    LogFile file = files.get(listed);
    byte[] lines = wholeLines(file.read(shipped.end(), max), max);
    boolean isLog = index == copies.size();
    // Checked after the read, because the log may be truncated and grow again at any time.
    if (isLog && lines.length > 0 && !(shipped.matches(file) && isListingCurrent())) {
      return await();
    }
    if (lines.length > 0 || isLog) {
      setSource(file, isLog ? listed.key() : null);
    }
    if (isLog && (index == 0 || !isAfterWatermark(index - 1))) {
      files.release();
    }
    return lines.length > 0 ? consume(lines) : lines;
  }

  /** Returns the umask of the file that the last lines came from. */
  int umask() {
    return source == null ? 0 : source.umask();
  }

  private void setSource(LogFile file, @Nullable Object logKey) {
    source = file;
    sourceLogKey = logKey;
    files.pin(file);
  }

  private boolean isSettled(Copy copy) {
    return Math.abs(options.clock().getAsLong() - copy.modifiedMillis()) > SETTLE_MILLIS;
  }

  /** Says how the next file relates to a copy. */
  private Succession succession(int index, Fingerprint known) throws IOException {
    Copy copy = copies.get(index);
    LogFile file = files.get(copy.file());
    Listed nextListed = listed(index + 1);
    boolean nextIsLog = index + 1 == copies.size();
    boolean wasRenamed =
        source != null
            && known.equals(shipped)
            && sourceLogKey != null
            && isSourceRotated()
            && (file.equals(source)
                || (nextIsLog && !copy.isPlain() && file.size() == source.size()));
    if (nextListed == null || wasRenamed) {
      return Succession.FOLLOWS;
    }
    LogFile next = files.get(nextListed);
    // Checked first, because the next copy may be completed at any time.
    if (index + 2 == copies.size()
        && options.mode() != CopyMode.DISTINCT
        && next.size() < file.size()
        && CopyMode.startsWith(file, next)
        && !isSettled(copies.get(index + 1))) {
      return Succession.UNDECIDED;
    }
    if (!CopyMode.startsWith(next, file)
        || !(nextIsLog ? known.matches(next) : known.matchesCopy(next))) {
      return Succession.FOLLOWS;
    }
    boolean modifiedLater = nextIsLog && nextListed.modifiedMillis() > copy.modifiedMillis();
    if (options.mode().continues(next, file, modifiedLater)) {
      return Succession.CONTINUES;
    }
    return nextIsLog && !isSettled(copy) ? Succession.UNDECIDED : Succession.FOLLOWS;
  }

  /** Finishes the anchor's last copy, and begins the next file if that has data. */
  private byte[] leave(int index, int max) throws IOException {
    Copy copy = copies.get(index);
    LogFile file = files.get(copy.file());
    if (!isListingCurrent() || (file.damaged() && !isSettled(copy))) {
      return await();
    }
    byte[] rest = file.read(shipped.end(), max);
    if (rest.length == 0 && !(isFinished() && watermark.millis() == copy.modifiedMillis())) {
      reportDamage(copy, file);
      watermark = watermark.next(copy.modifiedMillis());
    }
    if (index + 1 == copies.size() && copy.isPlain() && mayStillBeWritten()) {
      return rest.length == 0 ? passEmptyCopies() : NOTHING;
    }
    return rest.length > 0 ? consume(rest) : begin(index + 1, copy, max);
  }

  private boolean mayStillBeWritten() {
    return log == null || log.size() == 0 || idlePolls++ < options.idlePollsMax();
  }

  private void reportDamage(Copy copy, LogFile file) throws IOException {
    if (file.damaged()) {
      options
          .gaps()
          .accept(copy.file().path() + " cannot be decompressed after byte " + file.size());
    }
  }

  /** Continues with the copies after the watermark, when the position's file is gone. */
  private byte[] readWithoutAnchor(int max) throws IOException {
    int first = copies.size();
    while (first > 0 && isAfterWatermark(first - 1)) {
      first--;
    }
    if (!isFinished()) {
      boolean drained = source != null && isSourceRotated() && shipped.matches(source);
      if (drained && first == copies.size() && mayStillBeWritten()) {
        return NOTHING;
      }
      byte[] rest = drained && source != null ? source.read(shipped.end(), max) : NOTHING;
      if (rest.length > 0) {
        return consume(rest);
      }
      if (!drained || first < copies.size()) {
        if (doubtPolls++ < DOUBT_POLLS || !isListingCurrent()) {
          return await();
        }
        options
            .gaps()
            .accept(
                directory.path()
                    + " was truncated or replaced, and its copy was not found; whatever followed"
                    + " byte "
                    + shipped.end()
                    + " is not shipped, up to the beginning of "
                    + (first < copies.size() ? copies.get(first).file().path() : "the new log"));
      }
      watermark = watermark.next(watermark.millis());
      forgetAnchor();
      return begin(first, null, max);
    }
    boolean overrun =
        watermark.millis() > 0
            && !watermark.equals(reportedWatermark)
            && !beginsWithEmptyLog()
            && listing.stream().allMatch(each -> each.modifiedMillis() > watermark.millis())
            && (!listing.isEmpty() || directory.links().changedMillis() > watermark.millis());
    if (overrun) {
      if (!isListingCurrent()) {
        return await();
      }
      options
          .gaps()
          .accept(
              listing.isEmpty()
                  ? directory.path()
                      + " was pointed at another file, and the former one may not have been shipped"
                  : "copies older than "
                      + listing.get(0).file().path()
                      + " were deleted, and may not have been shipped");
      forgetAnchor();
    }
    return begin(first, null, max);
  }

  /**
   * Returns the first bytes of the next file that has any, as the watermark's generation.
   *
   * @param previous the copy that was read last, if it still exists
   */
  private byte[] begin(int first, @Nullable Copy previous, int max) throws IOException {
    boolean allEmpty = true;
    for (int index = first; index <= copies.size(); index++) {
      Listed listed = listed(index);
      if (listed == null) {
        break;
      }
      LogFile file = files.get(listed);
      Fingerprint start = Fingerprint.startingAt(file.skipHole());
      byte[] bytes = file.read(start.end(), max);
      byte[] lines = wholeLines(bytes, max);
      if (index < copies.size() && lines.length == 0) {
        Copy copy = copies.get(index);
        if (file.damaged() && !isSettled(copy)) {
          return await();
        }
        if (bytes.length == 0) {
          skipEmpty(copy, file);
          continue;
        }
        allEmpty = false;
        // Only part of a line. If a later file continues it, the part identifies that file.
        Succession next = succession(index, start.plus(bytes));
        if (next == Succession.UNDECIDED) {
          return await();
        }
        if (next == Succession.CONTINUES) {
          continue;
        }
        if (index + 1 == copies.size() && copy.isPlain() && mayStillBeWritten()) {
          return NOTHING;
        }
        lines = bytes;
      }
      if (lines.length == 0) {
        break;
      }
      String missing = previous == null ? null : missingAfter(previous);
      if (!isStillFirst(first, index, file) || (missing != null && doubtPolls++ < DOUBT_POLLS)) {
        return await();
      }
      if (missing != null) {
        options.gaps().accept(missing);
      }
      generation = watermark.generation();
      shipped = start;
      setSource(file, index == copies.size() ? listed.key() : null);
      return consume(lines);
    }
    return allEmpty ? passEmptyCopies() : NOTHING;
  }

  /**
   * Moves the watermark past the empty copies of a quiet log, so that their deletion is no gap.
   * Without a watermark it is none anyway.
   */
  private byte[] passEmptyCopies() throws IOException {
    if (log != null && log.size() == 0) {
      emptyLogMillis = log.modifiedMillis();
    }
    Copy newest = listing.isEmpty() ? null : listing.get(listing.size() - 1);
    if (newest != null
        && watermark.millis() > 0
        && newest.modifiedMillis() > watermark.millis()
        && isSettled(newest)
        && isListingCurrent()) {
      watermark = watermark.next(newest.modifiedMillis());
    }
    return NOTHING;
  }

  /**
   * Whether the oldest copy is the log as it was found empty, so that no copy before it is missed.
   */
  private boolean beginsWithEmptyLog() {
    long oldest = listing.isEmpty() ? 0 : listing.get(0).modifiedMillis();
    if (oldest == emptyLogMillis) {
      emptyCopyMillis = oldest;
    }
    return oldest == emptyCopyMillis;
  }

  /** After a gap was reported, keeps a file that happens to match from becoming the anchor. */
  private void forgetAnchor() {
    reportedWatermark = watermark;
    generation = 0;
    source = null;
  }

  private void skipEmpty(Copy copy, LogFile file) throws IOException {
    if (file.damaged() && copy.modifiedMillis() > watermark.millis()) {
      reportDamage(copy, file);
      watermark = watermark.next(copy.modifiedMillis());
      forgetAnchor();
    }
  }

  /** Whether no rotation has put other lines before those that were just read from a file. */
  private boolean isStillFirst(int first, int index, LogFile file) throws IOException {
    if (index > first) {
      LogFile skipped = files.get(copies.get(index - 1).file());
      if (skipped.skipHole() < skipped.size() && !CopyMode.startsWith(file, skipped)) {
        return false;
      }
    }
    return isListingCurrent();
  }

  /** Says so if the numbers show that the copy after this one was deleted. */
  private @Nullable String missingAfter(Copy copy) {
    List<Copy> series =
        listing.stream()
            .filter(each -> each.original().equals(copy.original()) && !each.stamp().isEmpty())
            .toList();
    int index = series.indexOf(copy);
    int next = index + 1 < series.size() ? series.get(index + 1).number() : -1;
    boolean skips =
        next >= 0
            ? Math.abs(copy.number() - next) > 1
            : series.stream().mapToInt(Copy::number).min().orElse(0) == 2 && copy.number() == 2;
    return copy.number() >= 0 && skips
        ? "the copy that was rotated after " + copy.file().path() + " is missing"
        : null;
  }

  private static byte[] wholeLines(byte[] bytes, int max) {
    for (int end = bytes.length; end > 0; end--) {
      if (bytes[end - 1] == '\n') {
        return Arrays.copyOf(bytes, end);
      }
    }
    return bytes.length == max ? bytes : NOTHING;
  }

  private byte[] consume(byte[] bytes) {
    shipped = shipped.plus(bytes);
    idlePolls = 0;
    doubtPolls = 0;
    return bytes;
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
