package io.oncefs.ops.gateway.store;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One page of the keys of a bucket.
 *
 * @param next the key or common prefix after which the next page starts; null for the last page
 */
public record Listing(
    Map<String, ObjectInfo> objects, List<String> commonPrefixes, @Nullable String next) {
  /**
   * Reads a page. The objects come in the order of their keys, and without their headers.
   *
   * @param delimiter empty for none
   * @param after only greater keys and common prefixes are returned
   * @param clock ends a slow page of the segments of a directory early
   */
  public static Listing of(
      Caller caller,
      ObjectPath bucket,
      String prefix,
      String delimiter,
      String after,
      int max,
      Clock clock)
      throws IOException {
    return of(caller, bucket, prefix, delimiter, after, max, clock, new LongAdder());
  }

  /** Reads a page, and counts the directory reads and the entries that they return. */
  static Listing of(
      Caller caller,
      ObjectPath bucket,
      String prefix,
      String delimiter,
      String after,
      int max,
      Clock clock,
      LongAdder cost)
      throws IOException {
    new Buckets(caller).require(bucket);
    SegmentTree tree = SegmentTree.at(caller.fs(), bucket.bucket(), prefix);
    if (tree != null) {
      return tree.list(delimiter, after, max, clock, cost);
    }
    SegmentTree.refuseHidden(caller.fs(), bucket.bucket(), prefix);
    Segments view = Segments.at(caller.fs(), bucket.bucket(), prefix);
    Listing segments = view == null ? null : view.list(delimiter, after, max);
    if (segments != null) {
      return segments;
    }
    boolean recursive = !delimiter.equals("/");
    Map<String, FileInfo> files = new LinkedHashMap<>();
    List<String> commonPrefixes = new ArrayList<>();
    String last = after;
    String next = null;
    KeyWalk walk = new KeyWalk(caller, bucket.bucket(), prefix, after, recursive, cost);
    for (KeyWalk.Entry entry = walk.next(); entry != null && max > 0; entry = walk.next()) {
      String key = entry.key();
      int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
      String item = at < 0 ? key : key.substring(0, at + delimiter.length());
      if (DirectoryCursor.compare(item, last) > 0) {
        if (files.size() + commonPrefixes.size() == max) {
          next = last;
          break;
        }
        last = item;
        if (at < 0) {
          files.put(key, entry.file());
        } else {
          commonPrefixes.add(item);
        }
      }
      String beyond = item + DirectoryCursor.LAST;
      if (at >= 0 && recursive && DirectoryCursor.compare(beyond, key) > 0) {
        walk = new KeyWalk(caller, bucket.bucket(), prefix, beyond, true, cost);
      }
    }
    return new Listing(describe(caller.fs(), files), commonPrefixes, next);
  }

  private static Map<String, ObjectInfo> describe(OnceFs fs, Map<String, FileInfo> files)
      throws IOException {
    Map<String, byte[]> digests =
        fs.attributeOfEach(files.values().stream().map(FileInfo::path).toList(), Digests.ATTRIBUTE);
    Map<String, ObjectInfo> objects = new LinkedHashMap<>();
    for (Map.Entry<String, FileInfo> each : files.entrySet()) {
      try {
        FileInfo file =
            each.getValue().lengthExact() ? each.getValue() : fs.stat(each.getValue().id());
        objects.put(
            each.getKey(),
            new ObjectInfo(
                file, Digests.of(file, digests.get(file.path())).withTruncations(fs, file)));
      } catch (NotFound deleted) {
        // It was deleted while its length was looked up.
      }
    }
    return objects;
  }

  /** Compares keys in the order of a listing. */
  public static int compare(String key, String other) {
    return DirectoryCursor.compare(key, other);
  }

  /** Fails if a listing that begins after a key of the caller's choice could miss records. */
  public static void checkStartAfter(
      Caller caller, ObjectPath bucket, String prefix, String startAfter) throws IOException {
    SegmentTree.refuseStartAfter(caller.fs(), bucket.bucket(), prefix, startAfter);
  }
}
