package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileRevisions;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.ReadOnly;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files of streams, and applies their expiry. Each request looks its path up, so that no
 * gateway uses a stream that another has deleted. What belongs to a file is cached briefly.
 */
public final class Streams {
  /** When the stream was last used through a gateway, in milliseconds since the Unix epoch. */
  private static final String USED = StreamConfig.PREFIX + "used";

  private static final int LOOKUPS_MAX = 4;
  private static final int OWNER_READ = 0b100_000_000;
  private static final int GROUP_READ = 0b100_000;
  private static final int OTHERS_READ = 0b100;

  private record Key(Caller caller, long file) {}

  private enum Use {
    DESCRIBE,
    READ,
    APPEND,
    /** An append that needs no permission to read. */
    INGEST
  }

  /** What is cached of a file. */
  private static final class Metadata {
    final StreamConfig config;
    volatile long usedMillis;

    /** Null unless the stream has a time to live, and a gateway has recorded the cluster time. */
    volatile @Nullable ClockAnchor anchor;

    /** The part of the date's advance since that anchor which the cluster time lacks. */
    volatile long leadMillis;

    /** A count that the file has had; -1 until one is needed. */
    volatile long truncations = -1;

    /** The revisions that the file had with that count. */
    volatile FileRevisions revisions = FileRevisions.NONE;

    Metadata(Map<String, byte[]> attributes, FileInfo file) throws StreamError {
      this.config = StreamConfig.of(attributes, file.path());
      String used = Objects.toString(StreamConfig.text(attributes, USED), "");
      this.usedMillis =
          Math.max(file.createdMillis(), used.matches("[0-9]{1,15}") ? Long.parseLong(used) : 0);
      this.anchor = config.expiry().ttlSeconds() == null ? null : ClockAnchor.of(attributes);
    }

    long deadlineMillis(FileInfo file) {
      return config
          .expiry()
          .deadlineMillis(Math.max(usedMillis, file.modifiedMillis()) + leadMillis);
    }
  }

  private final Clock clock;
  private final Cache<Key, Metadata> cache = newCache();
  private final Cache<Key, Boolean> unreadable = newCache();

  public Streams(Clock clock) {
    this.clock = clock;
  }

  private static <V> Cache<Key, V> newCache() {
    return Caffeine.newBuilder()
        .expireAfterWrite(Duration.ofSeconds(5))
        .maximumSize(4_096)
        .executor(Runnable::run)
        .build();
  }

  /**
   * Opens a stream without counting that as a use.
   *
   * @throws NotFound if there is none, or it has expired
   */
  public StreamFile open(Caller caller, String path) throws IOException {
    return open(caller, path, Use.DESCRIBE);
  }

  private StreamFile open(Caller caller, String path, Use use) throws IOException {
    OnceFs fs = caller.fs();
    for (int i = 0; i < LOOKUPS_MAX; i++) {
      ReadChannel channel = use == Use.APPEND || use == Use.INGEST ? null : fs.channel(path);
      FileInfo file = channel == null ? fs.statForAppend(path) : channel.info();
      Key key = new Key(caller, file.id());
      Metadata known = cache.getIfPresent(key);
      if (known == null && use == Use.INGEST && !mayRead(caller, key, path)) {
        return StreamFile.writeOnly(caller, file);
      }
      if (known == null || clock.wallMillis() >= known.deadlineMillis(file)) {
        known = new Metadata(fs.attributes(path), file);
        // Attributes are read by path, so they may be those of a newer file.
        if (fs.channel(path).info().id() != file.id() || !checkExpiry(fs, file, known)) {
          continue;
        }
        cache.put(key, known);
      }
      if (use != Use.DESCRIBE) {
        renew(fs, file, known);
      }
      return channel == null
          ? new StreamFile(caller, file, known.config)
          : new StreamFile(caller, channel, known.config);
    }
    throw StreamError.unavailable("the file at " + path + " keeps changing");
  }

  /** Opens a stream for a read, which restarts its time to live. */
  StreamFile use(Caller caller, String path) throws IOException {
    return open(caller, path, Use.READ);
  }

  /** Like {@link #use}, if the caller may write the stream now. */
  StreamFile useForAppend(Caller caller, String path) throws IOException {
    return open(caller, path, Use.APPEND);
  }

  /** Like {@link #useForAppend}, also if the caller may not read the stream. */
  StreamFile useForIngest(Caller caller, String path) throws IOException {
    return open(caller, path, Use.INGEST);
  }

  /** Works this out from the mode, because each refused read would be a denial in the audit log. */
  private boolean mayRead(Caller caller, Key key, String path) throws OnceFsException {
    if (!caller.secure()) {
      return true;
    } else if (unreadable.getIfPresent(key) != null) {
      return false;
    }
    FilePermissions permissions = caller.fs().permissions(path);
    int bit = OWNER_READ;
    if (!permissions.owner().equals(caller.user())) {
      bit = caller.fs().whoami().groups().contains(permissions.group()) ? GROUP_READ : OTHERS_READ;
    }
    boolean allowed = (permissions.mode() & bit) != 0;
    if (!allowed) {
      unreadable.put(key, true);
    }
    return allowed;
  }

  /** Deletes the file and throws if it has expired. Returns false if it has changed meanwhile. */
  private boolean checkExpiry(OnceFs fs, FileInfo file, Metadata known) throws IOException {
    long now = clock.wallMillis();
    if (now < known.deadlineMillis(file)) {
      return true;
    }
    ClockAnchor anchor = known.anchor;
    if (anchor != null) {
      known.leadMillis = ClockAnchor.now(fs, clock).leadMillisSince(anchor);
    }
    // Only the primary knows of recent appends by other clients.
    FileInfo exact = fs.stat(file.id());
    if (now < known.deadlineMillis(exact) || hasLockedBytes(fs, exact)) {
      return true;
    }
    try {
      fs.delete(file.path(), false, FileCondition.ifIdAndLength(file.id(), exact.length()));
    } catch (PreconditionFailed changed) {
      return false;
    } catch (PermissionDenied | ReadOnly notThisCaller) {
      // It stays until a user comes who may delete it.
      if (notThisCaller.isRefusedByLock()) {
        return true;
      }
    }
    throw new NotFound("the stream " + file.path() + " has expired");
  }

  /** A stream does not expire while it has locked bytes. */
  static boolean hasLockedBytes(OnceFs fs, FileInfo file) throws OnceFsException {
    return file.length() > file.firstOffset() && !fs.locks().protecting(file.path()).isEmpty();
  }

  private void renew(OnceFs fs, FileInfo file, Metadata known) throws IOException {
    long now = clock.wallMillis();
    long before = known.usedMillis;
    if (now - before <= known.config.expiry().renewalMillis()) {
      return;
    }
    // Set first, so that concurrent requests do not all renew it.
    known.usedMillis = now;
    try {
      fs.setAttribute(file.path(), USED, Long.toString(now).getBytes(UTF_8));
      renewAnchor(fs, file, known);
    } catch (PermissionDenied | ReadOnly onlyReads) {
      // Only a user who may write the file can keep it alive.
    } catch (OnceFsException failed) {
      known.usedMillis = before;
      throw failed;
    }
  }

  /** Replaces an anchor that is missing, or that would let the stream outlive its time by much. */
  private void renewAnchor(OnceFs fs, FileInfo file, Metadata known) throws OnceFsException {
    ClockAnchor anchor = known.anchor;
    ClockAnchor present = ClockAnchor.now(fs, clock);
    if (anchor == null
        || !present.isComparableTo(anchor)
        || present.wallMillis() < anchor.wallMillis()
        || present.leadMillisSince(anchor) > known.config.expiry().renewalMillis()) {
      fs.setAttribute(file.path(), ClockAnchor.ATTRIBUTE, present.encode());
      known.anchor = present;
      known.leadMillis = 0;
    }
  }

  /** Returns the attributes of a new stream at a path. */
  Map<String, byte[]> attributesOfNew(OnceFs fs, StreamConfig config, String path)
      throws OnceFsException {
    Map<String, byte[]> attributes = config.toAttributes(path);
    if (config.expiry().ttlSeconds() != null) {
      attributes.put(ClockAnchor.ATTRIBUTE, ClockAnchor.now(fs, clock).encode());
    }
    return attributes;
  }

  /** Returns when a stream expires unless it is used again, or {@link Long#MAX_VALUE}. */
  public long deadlineMillis(StreamFile stream) {
    Metadata known = cache.getIfPresent(new Key(stream.caller(), stream.info().id()));
    return known == null
        ? stream.config().expiry().deadlineMillis(clock.wallMillis())
        : known.deadlineMillis(stream.info());
  }

  /** Returns the offsets of the bytes that are appended from now on. */
  OffsetSpace appendOffsets(StreamFile stream) throws IOException {
    Metadata known = cache.getIfPresent(new Key(stream.caller(), stream.info().id()));
    long truncations =
        known == null || !known.revisions.equals(stream.info().revisions())
            ? -1
            : known.truncations;
    if (truncations < 0) {
      truncations = stream.end().truncations();
      if (known != null) {
        known.truncations = truncations;
        known.revisions = stream.info().revisions();
      }
    }
    return new OffsetSpace(stream.info().originalId(), truncations, stream.info().revisions());
  }

  /** Moves a stream to the trash, and returns the id of its file. */
  public long delete(Caller caller, String path) throws IOException {
    long id = open(caller, path).info().id();
    caller.fs().delete(path, false, FileCondition.ifId(id));
    return id;
  }
}
