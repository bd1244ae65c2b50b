package io.oncefs.client;

import io.oncefs.client.MirrorDifference.Kind;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.common.Durations;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.mirror.SiteLocalPaths;
import io.oncefs.protocol.security.CopyLimit;
import io.oncefs.protocol.security.Permission;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Compares a mirror with its source, through a client of each. */
final class TreeComparison {
  private static final int BUFFER_BYTES = 1 << 20;

  private final OnceFs source;
  private final OnceFs target;
  private final MirrorSettings settings;
  private final boolean content;
  private Site sourceSite;
  private Site targetSite;

  /** The differences, by the paths on the source. */
  private final Map<String, Found> found = new LinkedHashMap<>();

  /** A difference, and what the source had then. */
  private record Found(MirrorDifference difference, @Nullable Entry original) {}

  /** One of the two trees, with the settings that are read for a whole cluster at once. */
  private record Site(
      OnceFs fs, String root, Map<String, Retention> retentions, Map<String, QuotaInfo> quotas) {
    static Site of(OnceFs fs, String root) throws OnceFsException {
      return new Site(fs, root, fs.retentions(), fs.quotas());
    }
  }

  /** What is compared of a file or directory, besides its bytes. */
  private record Entry(FileInfo info, Map<String, String> properties) {}

  TreeComparison(OnceFs source, OnceFs target, MirrorSettings settings, boolean content)
      throws OnceFsException {
    this.sourceSite = Site.of(source, settings.source());
    this.targetSite = Site.of(target, settings.target());
    this.source = source;
    this.target = target;
    this.settings = settings;
    this.content = content;
  }

  List<MirrorDifference> differences() {
    return found.values().stream().map(Found::difference).toList();
  }

  void compareTrees() throws OnceFsException {
    Deque<String> paths = new ArrayDeque<>(List.of(settings.source()));
    while (!paths.isEmpty()) {
      String path = paths.pop();
      if (compare(path)) {
        NavigableSet<String> names = new TreeSet<>(names(source, path));
        names.addAll(names(target, copyOf(path)));
        names.descendingSet().stream()
            .map(name -> (path.equals("/") ? "" : path) + "/" + name)
            .filter(
                each -> !SiteLocalPaths.contains(each) && !SiteLocalPaths.contains(copyOf(each)))
            .forEach(paths::push);
      }
    }
  }

  /**
   * Compares the entries that differed once more, after the mirror has caught up. One whose source
   * has changed meanwhile may only be behind again.
   */
  void dropWhatHasChanged() throws OnceFsException {
    sourceSite = Site.of(source, settings.source());
    targetSite = Site.of(target, settings.target());
    for (Map.Entry<String, Found> each : new LinkedHashMap<>(found).entrySet()) {
      String path = each.getKey();
      Found before = each.getValue();
      if (before.difference().kind() != Kind.CONTENT) {
        boolean unused = compare(path);
        Found now = found.get(path);
        if (now != null
            && now.difference().kind() != Kind.CONTENT
            && hasChanged(before.original(), describe(sourceSite, path), now.difference().kind())) {
          found.remove(path);
        }
      }
    }
  }

  /** Appends do not excuse a difference of properties. */
  private static boolean hasChanged(@Nullable Entry before, @Nullable Entry now, Kind kind) {
    if (kind != Kind.PROPERTIES || before == null || now == null) {
      return !Objects.equals(before, now);
    }
    return !before.properties().equals(now.properties()) || before.info().id() != now.info().id();
  }

  private String copyOf(String path) {
    return Objects.requireNonNull(settings.targetPathOf(path));
  }

  private static List<String> names(OnceFs fs, String directory) throws OnceFsException {
    try {
      return fs.list(directory).stream().map(FileInfo::name).toList();
    } catch (NotFound | NotADirectory changed) {
      return List.of();
    }
  }

  /** Records how one entry differs, and returns whether it is a directory on both sides. */
  private boolean compare(String path) throws OnceFsException {
    Entry copy = describe(targetSite, copyOf(path));
    Entry original = describe(sourceSite, path);
    MirrorDifference difference = difference(copyOf(path), original, copy);
    if (difference == null) {
      found.remove(path);
    } else {
      found.put(path, new Found(difference, original));
    }
    return original != null
        && copy != null
        && original.info().directory()
        && copy.info().directory();
  }

  private @Nullable MirrorDifference difference(
      String path, @Nullable Entry original, @Nullable Entry copy) throws OnceFsException {
    if (original == null || copy == null) {
      return original != null
          ? new MirrorDifference(path, Kind.MISSING, "only the source has it")
          : copy != null ? new MirrorDifference(path, Kind.EXTRA, "only the target has it") : null;
    }
    FileInfo one = original.info();
    FileInfo other = copy.info();
    boolean files = !one.directory() && !other.directory();
    String bytes = files && content ? compareBytes(one, other) : "";
    if (!bytes.isEmpty()) {
      return new MirrorDifference(path, Kind.CONTENT, bytes);
    }
    List<String> details = new ArrayList<>();
    original
        .properties()
        .forEach((name, value) -> {
          if (!value.equals(copy.properties().get(name))) {
            details.add(
                name
                    + ": "
                    + value
                    + " on the source, and "
                    + copy.properties().get(name)
                    + " on the target");
          }
        });
    if (!details.isEmpty()) {
      return new MirrorDifference(path, Kind.PROPERTIES, String.join("; ", details));
    }
    return files && (one.length() != other.length() || one.firstOffset() != other.firstOffset())
        ? new MirrorDifference(
            path,
            Kind.LENGTH,
            "the source has the offsets "
                + one.firstOffset()
                + " to "
                + one.length()
                + ", and the target "
                + other.firstOffset()
                + " to "
                + other.length())
        : null;
  }

  /** Returns null if nothing is at the path. */
  private @Nullable Entry describe(Site site, String path) throws OnceFsException {
    OnceFs fs = site.fs();
    try {
      FileInfo info = fs.stat(path);

      // The top directory's copy has the retention and the policy from above it as its own.
      boolean top = path.equals(site.root());
      Permission permissions = permissionOf(fs, path);
      if (top && site.equals(sourceSite)) {
        permissions = expectedTop(permissions);
      }
      Map<String, String> properties = new LinkedHashMap<>();
      properties.put(
          "type",
          (info.directory() ? "directory" : info.finished() ? "finished file" : "file")
              + (info.inSnapshot() && !top ? " in a snapshot" : ""));
      properties.put(
          "permissions",
          permissions.owner()
              + ":"
              + permissions.group()
              + " "
              + Integer.toOctalString(permissions.mode()));
      properties.put("attributes", describe(fs.attributes(path)));
      properties.put(
          "replication", info.directory() ? "none" : Integer.toString(info.replication()));
      properties.put("retention", top ? "none" : describe(site.retentions().get(path)));
      properties.put("quota", describe(site.quotas().get(path)));
      properties.put(
          "storage policy",
          fs.storagePolicy(path)
              .filter(each -> top || each.path().equals(path))
              .map(each -> describe(each.policy()))
              .orElse("none"));
      properties.put("lock", (info.directory() ? lockOf(fs, path, top) : TreeLock.NONE).describe());
      return new Entry(info, properties);
    } catch (NotFound | NotADirectory missing) {
      return null;
    }
  }

  private static TreeLock lockOf(OnceFs fs, String path, boolean withInherited)
      throws OnceFsException {
    return fs.locks().protecting(path).stream()
        .filter(each -> withInherited || each.path().equals(path))
        .map(LockInfo::lock)
        .reduce(TreeLock.NONE, TreeLock::and);
  }

  /** The texts are compared, so different policies must have different ones. */
  static String describe(StoragePolicy policy) {
    return policy.equals(StoragePolicy.REPLICATED)
        ? policy.tier()
        : policy.tier()
            + " after "
            + Durations.format(policy.after())
            + (policy.compress() ? ", compressed" : "")
            + (policy.key().isEmpty() ? "" : ", encrypted with the key " + policy.key());
  }

  static String describe(@Nullable Retention retention) {
    if (retention == null) {
      return "none";
    }
    return (retention.maxAge().isZero()
            ? "any age"
            : "at most " + Durations.format(retention.maxAge()))
        + " and "
        + (retention.maxBytes() == 0 ? "any size" : "at most " + retention.maxBytes() + " bytes")
        + (retention.deletesEmptied() ? ", and deletes emptied files" : "");
  }

  private static String describe(@Nullable QuotaInfo quota) {
    return quota == null
        ? "none"
        : limit(quota.maxNames()) + " names and " + limit(quota.maxBytes()) + " bytes";
  }

  private static String limit(long max) {
    return max == QuotaInfo.UNLIMITED ? "unlimited" : Long.toString(max);
  }

  private static String describe(Map<String, byte[]> attributes) {
    CRC32C checksum = new CRC32C();
    Map<String, byte[]> sorted = new TreeMap<>(attributes);
    sorted.values().forEach(checksum::update);
    return attributes.isEmpty()
        ? "none"
        : sorted.keySet() + " with the checksum " + Long.toHexString(checksum.getValue());
  }

  /** Compares the bytes that both files have. Returns how they differ, or the empty text. */
  private String compareBytes(FileInfo one, FileInfo other) throws OnceFsException {
    long from = Math.max(one.firstOffset(), other.firstOffset());
    long end = Math.min(one.length(), other.length());
    if (from >= end) {
      return "";
    }
    try (ReadChannel left = source.channel(one);
        ReadChannel right = target.channel(other);
        InputStream original = left.stream(from, end, 4L * BUFFER_BYTES);
        InputStream copy = right.stream(from, end, 4L * BUFFER_BYTES)) {
      for (long offset = from; offset < end; offset += BUFFER_BYTES) {
        int count = (int) Math.min(BUFFER_BYTES, end - offset);
        int at = Arrays.mismatch(original.readNBytes(count), copy.readNBytes(count));
        if (at >= 0) {
          return isTruncation(one, other, offset + at)
              ? ""
              : "the bytes differ at offset " + (offset + at);
        }
      }
      return "";
    } catch (NotFound | Trimmed | Truncated changed) {
      return "";
    } catch (Interrupted | ClientClosed stopped) {
      throw stopped;
    } catch (IOException unreadable) {
      return "it cannot be read: " + unreadable.getMessage();
    }
  }

  /**
   * Returns whether a byte differs because one side has been truncated, and the other has not
   * followed yet.
   */
  private boolean isTruncation(FileInfo one, FileInfo other, long offset) throws OnceFsException {
    return one.originalId() == other.originalId()
        && target.mirrors().stream()
            .anyMatch(each ->
                each.path().equals(settings.target()) && each.state() == MirrorInfo.State.FOLLOWING)
        && source.stat(one.id()).revisions().at(offset + 1) != other.revisions().at(offset + 1);
  }

  /**
   * Either top may be a narrowed copy of the other, depending on which site was the source first.
   */
  private Permission expectedTop(Permission top) throws OnceFsException {
    List<Permission> aboveSource = above(source, settings.source());
    List<Permission> aboveTarget = above(target, settings.target());
    Permission copy = permissionOf(target, settings.target());
    return !copy.equals(top) && CopyLimit.of(copy, aboveTarget, aboveSource, "").equals(top)
        ? copy
        : CopyLimit.of(top, aboveSource, aboveTarget, "");
  }

  private static Permission permissionOf(OnceFs fs, String path) throws OnceFsException {
    FilePermissions found = fs.permissions(path);
    return new Permission(found.owner(), found.group(), found.mode());
  }

  private static List<Permission> above(OnceFs fs, String path) throws OnceFsException {
    List<Permission> directories = new ArrayList<>();
    for (String each : CopyLimit.directoriesAbove(path)) {
      directories.add(permissionOf(fs, each));
    }
    return directories;
  }
}
