package io.oncefs.ops.gateway.store;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shows the {@link Segments} of all files below a directory, as {@code
 * DIRECTORY/.segments/PATH/SEGMENT}. The view exists only while the directory has no real entry
 * named {@code .segments}. A listing fails if such an entry would hide other entries.
 *
 * <p>A listing fails at a file or directory that the caller may not read, so that no query leaves a
 * log out unnoticed.
 */
final class SegmentTree {
  private static final Pattern VIEW = Pattern.compile("(?<=^|/)\\.segments/");

  /** An upload has such a name until it is complete. */
  private static final Pattern TEMPORARY = Pattern.compile("\\.put-[0-9a-f]{1,16}");

  /**
   * Each file costs several lookups, so a full page can outlast a client's timeout on a busy
   * cluster. A page ends after this time, once it has {@link #SLOW_PAGE_KEYS_MIN} keys.
   */
  private static final long SLOW_PAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int SLOW_PAGE_KEYS_MIN = 100;

  private final OnceFs fs;
  private final ObjectPath top;

  /** The key of the view, which ends with a slash. */
  private final String view;

  /** The part of the key or prefix after that. */
  private final String rest;

  private SegmentTree(OnceFs fs, ObjectPath top, String view, String rest) {
    this.fs = fs;
    this.top = top;
    this.view = view;
    this.rest = rest;
  }

  /** Returns the view that a key or a prefix is in; null if there is none. */
  static @Nullable SegmentTree at(OnceFs fs, String bucket, String key) throws OnceFsException {
    Matcher found = VIEW.matcher(key);
    while (found.find()) {
      String view = key.substring(0, found.end());
      if (!ObjectPath.isKey(view) || ObjectPath.isAmongCursors(view)) {
        return null;
      } else if (stat(fs, new ObjectPath(bucket, view)) == null) {
        ObjectPath top = new ObjectPath(bucket, key.substring(0, found.start()));
        FileInfo directory = stat(fs, top);
        return directory == null || !directory.directory()
            ? null
            : new SegmentTree(fs, top, view, key.substring(view.length()));
      }
    }
    return null;
  }

  /**
   * Fails if a prefix leads into a real entry that has taken the place of a view with logs in it.
   */
  static void refuseHidden(OnceFs fs, String bucket, String prefix) throws IOException {
    Matcher found = VIEW.matcher(prefix);
    if (!found.find()
        || !ObjectPath.isKey(prefix.substring(0, found.end()))
        || ObjectPath.isAmongCursors(prefix.substring(0, found.end()))) {
      return;
    }
    ObjectPath top = new ObjectPath(bucket, prefix.substring(0, found.start()));
    FileInfo directory = stat(fs, top);
    if (directory != null
        && directory.directory()
        && fs.list(top.path(), "", 2).size() > 1
        && stat(fs, new ObjectPath(bucket, prefix.substring(0, found.end()))) != null) {
      throw new S3Error(
          Code.InvalidRequest,
          "This directory has an entry named .segments, which hides the segments of its logs."
              + " Rename or delete that entry.");
    }
  }

  /**
   * Fails if a listing of several logs is to start after a segment. The logs before that key may
   * have grown since, and a loader would never see their new records.
   */
  static void refuseStartAfter(OnceFs fs, String bucket, String prefix, String startAfter)
      throws IOException {
    if (SegmentName.parse(startAfter.substring(startAfter.lastIndexOf('/') + 1)) == null) {
      return;
    }
    SegmentTree tree = at(fs, bucket, prefix);
    String relative = tree == null ? "" : tree.rest.substring(0, tree.rest.lastIndexOf('/') + 1);
    if (tree == null || (!relative.isEmpty() && !ObjectPath.isKey(relative))) {
      return;
    }
    FileInfo listed = stat(fs, tree.realKey(relative));
    if (listed != null && listed.directory()) {
      throw new S3Error(
          Code.InvalidArgument,
          "StartAfter would skip the new records of every log before that key. Keep one key for"
              + " each log, and list that log's prefix.");
    }
  }

  /** Returns the segments of a file, if a key has the form of one of them in a view. */
  static @Nullable Segments segmentAt(OnceFs fs, ObjectPath object) throws OnceFsException {
    int name = object.key().lastIndexOf('/') + 1;
    String directory = object.key().substring(0, name);
    // The view of a file needs no lookups here.
    if (SegmentName.parse(object.key().substring(name)) == null
        || VIEW.matcher(directory).results().noneMatch(each -> each.end() < name)) {
      return null;
    }
    SegmentTree tree = at(fs, object.bucket(), directory);
    return tree == null || tree.rest.isEmpty()
        ? null
        : tree.segmentsOf(tree.rest, object.key().substring(name));
  }

  private static @Nullable FileInfo stat(OnceFs fs, ObjectPath object) throws OnceFsException {
    try {
      return fs.stat(object.path());
    } catch (NotFound | NotADirectory none) {
      return null;
    }
  }

  /**
   * @param relative a path below the top, with a final slash unless it is empty
   */
  private ObjectPath realKey(String relative) {
    return new ObjectPath(top.bucket(), top.key() + relative);
  }

  private Segments segmentsOf(String relative, String name) {
    String file = relative.substring(0, relative.length() - 1);
    return new Segments(fs, realKey(file), view + relative, name);
  }

  /** Returns a page, like {@link Listing#of}. */
  Listing list(String delimiter, String after, int max, Clock clock, LongAdder cost)
      throws IOException {
    Segments.requireDelimiter(delimiter);
    String relative = rest.substring(0, rest.lastIndexOf('/') + 1);
    String namePrefix = rest.substring(relative.length());
    String start = view + relative;
    Page page = new Page(delimiter.isEmpty(), after, max, clock, cost);
    if (max == 0
        || (!relative.isEmpty() && !ObjectPath.isKey(relative))
        || ObjectPath.isAmongCursors(relative)) {
      return page.finish();
    }
    Listing ofFile =
        relative.isEmpty() ? null : segmentsOf(relative, namePrefix).list(delimiter, after, max);
    if (ofFile != null) {
      return ofFile;
    } else if (after.startsWith(start) || DirectoryCursor.compare(after, start) < 0) {
      page.addDirectory(relative, namePrefix);
    }
    return page.finish();
  }

  /** Collects one item more than a page holds, which shows that there is a next page. */
  private final class Page {
    private final boolean recursive;
    private final String after;
    private final Clock clock;
    private final long startNanos;
    private final LongAdder cost;
    private final Map<String, ObjectInfo> objects = new LinkedHashMap<>();
    private final List<String> prefixes = new ArrayList<>();
    private int max;

    Page(boolean recursive, String after, int max, Clock clock, LongAdder cost) {
      this.recursive = recursive;
      this.after = after;
      this.max = max;
      this.clock = clock;
      this.startNanos = clock.nanos();
      this.cost = cost;
    }

    private int missing() {
      return max + 1 - objects.size() - prefixes.size();
    }

    void addDirectory(String relative, String namePrefix) throws IOException {
      String start = view + relative;
      String below = after.startsWith(start) ? after.substring(start.length()) : "";
      String from = below.contains("/") ? below.substring(0, below.indexOf('/') + 1) : below;
      DirectoryCursor entries =
          DirectoryCursor.ofPrefixes(fs, realKey(relative).path(), namePrefix, from, cost);
      while (missing() > 0 && entries.hasNext()) {
        FileInfo entry = Objects.requireNonNull(entries.next());
        String child = relative + entry.name() + "/";
        if (ObjectPath.isAmongCursors(child) || TEMPORARY.matcher(entry.name()).matches()) {
          continue;
        }
        if (!recursive) {
          if (DirectoryCursor.compare(view + child, after) > 0 && !isEmptyFile(entry)) {
            prefixes.add(view + child);
          }
        } else if (entry.directory()) {
          addDirectory(child, "");
        } else {
          addFile(child, entry);
        }
      }
    }

    private static boolean isEmptyFile(FileInfo entry) {
      return !entry.directory() && entry.lengthExact() && entry.length() == entry.firstOffset();
    }

    private void addFile(String relative, FileInfo listed) throws IOException {
      FileInfo file = listed.lengthExact() ? listed : stat(fs, realKey(relative));
      if (file == null || isEmptyFile(file)) {
        return;
      }
      cost.increment();
      Listing segments = segmentsOf(relative, "").list(file, "", after, missing());
      if (segments != null) {
        objects.putAll(segments.objects());
      }
      if (objects.size() > SLOW_PAGE_KEYS_MIN && clock.nanos() - startNanos > SLOW_PAGE_NANOS) {
        max = objects.size() - 1;
      }
    }

    Listing finish() {
      if (missing() > 0) {
        return new Listing(objects, prefixes, null);
      } else if (recursive) {
        List<String> keys = List.copyOf(objects.keySet());
        objects.remove(keys.get(max));
        return new Listing(objects, prefixes, keys.get(max - 1));
      }
      return new Listing(objects, prefixes.subList(0, max), prefixes.get(max - 1));
    }
  }
}
