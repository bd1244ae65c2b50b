package io.oncefs.ops.sim.cluster;

import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.chunk.tier.BucketClient.ObjectRefused;
import io.oncefs.common.Checks;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.sim.SimScheduler;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An object store that all simulated chunkservers share. Each fault hits a call with some
 * probability.
 */
public final class SimBucket implements BucketClient {
  private static final long LATE_NANOS_MAX = 8_000_000_000L;

  /** The ways in which a call can go wrong. */
  public enum BucketFault {
    /** The call fails without an effect. */
    DOWN,
    /** Only puts fail. */
    FULL,
    /** A put or a delete fails, and takes effect later. */
    LATE,
    /** A put succeeds, but stores a flipped bit, a part of the object, or nothing. */
    BAD_WRITE,
    /** A get or a delete is refused, as if its object were archived or locked. */
    REFUSED,
    /** A get returns a flipped bit, or nothing. */
    BAD_READ,
    /** The key server fails. */
    KEYS_DOWN
  }

  private final SimScheduler scheduler;
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();
  private final Map<String, byte[]> sent = new HashMap<>();

  /** The images that were read, and so may have been verified. */
  private final Set<String> read = new HashSet<>();

  private final Map<String, Runnable> awaitingRead = new HashMap<>();

  private Set<BucketFault> faults = Set.of();
  private Set<String> refused = Set.of();
  private double probability;
  private List<String> credentials = List.of();
  private int late;
  private boolean hadFaults;
  private boolean expiring;
  private long badReadNanos = -1;
  private Consumer<String> onChange = key -> {};

  SimBucket(SimScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Replaces the current faults. */
  public void setFaults(Set<BucketFault> kinds, double chance) {
    faults = kinds;
    probability = chance;
  }

  /** Refuses every get and delete of these objects, and of no others. */
  public void refuse(Set<String> keys) {
    refused = keys;
  }

  /** Adds or removes a lifecycle rule for all objects. */
  public void setExpiring(boolean hasRule) {
    expiring = hasRule;
  }

  /** Returns the keys of all objects, with the prefix of their tier. */
  public Set<String> keys() {
    return Collections.unmodifiableSet(objects.keySet());
  }

  /** Returns the bytes of an object, which must exist. */
  public byte[] object(String key) {
    return Objects.requireNonNull(objects.get(key), key).clone();
  }

  /** Whether a bad write has left an object that differs from what was sent. */
  public boolean isDamaged(String key) {
    return sent.containsKey(key) && !Arrays.equals(sent.get(key), objects.get(key));
  }

  /** Whether a call that has failed has yet to take effect. */
  public boolean hasLateCalls() {
    return late > 0;
  }

  /**
   * Whether a get has returned wrong bytes since this time, which excuses a read that fails as
   * corrupt.
   */
  public boolean hasReadBadlySince(long nanos) {
    return badReadNanos >= nanos;
  }

  /** Whether any call has met a fault. */
  public boolean hadFaults() {
    return hadFaults;
  }

  /** Gives every chunkserver credentials for these tiers. */
  public void setCredentials(List<String> tiers) {
    credentials = List.copyOf(tiers);
  }

  /** Sets the listener for the key of each put and delete. */
  public void onChange(Consumer<String> listener) {
    onChange = listener;
  }

  /** Returns the key of an image. */
  public static String keyOf(ImageLocation image) {
    return image.tier().prefix() + SimCluster.ID + "/" + image.id().name();
  }

  /** Runs an action once the object of an upload has been read. */
  void afterFirstRead(ChunkRequest.UploadImage upload, Runnable action) {
    awaitingRead.put(upload.tier().prefix() + SimCluster.ID + "/" + upload.id().name(), action);
  }

  boolean hits(BucketFault fault) {
    boolean hit = faults.contains(fault) && scheduler.random().nextDouble() < probability;
    hadFaults |= hit;
    return hit;
  }

  private void failIf(BucketFault fault) throws IOException {
    if (hits(fault)) {
      throw new IOException("the bucket is " + fault);
    }
  }

  private void refuseIfDue(Tier tier, String key) throws ObjectRefused {
    if (refused.contains(tier.prefix() + key) || hits(BucketFault.REFUSED)) {
      throw new ObjectRefused("it is archived or locked");
    }
  }

  private void change(Runnable effect) throws IOException {
    failIf(BucketFault.DOWN);
    if (hits(BucketFault.LATE)) {
      late++;
      scheduler.after(
          1 + scheduler.random().nextLong(LATE_NANOS_MAX),
          () -> {
            late--;
            effect.run();
          });
      throw new IOException("the call timed out");
    }
    effect.run();
  }

  private byte[] withFlippedBit(byte[] bytes) {
    bytes[scheduler.random().nextInt(bytes.length)] ^= (byte) (1 << scheduler.random().nextInt(8));
    return bytes;
  }

  @Override
  public void putIfAbsent(Tier tier, String key, Content content) throws IOException {
    if (!objects.containsKey(tier.prefix() + key)) {
      put(tier, key, content);
    }
  }

  @Override
  public void put(Tier tier, String key, Content content) throws IOException {
    onChange.accept(key);
    Checks.invariant(
        !read.contains(tier.prefix() + key), "the object %s is replaced after it was read", key);
    failIf(BucketFault.FULL);
    byte[] bytes = new byte[(int) content.length()];
    for (int at = 0; at < bytes.length; ) {
      Slice piece = content.read(at);
      piece.copyTo(bytes, at);
      at += piece.length();
    }
    int damage = hits(BucketFault.BAD_WRITE) ? scheduler.random().nextInt(3) : -1;
    if (damage >= 0) {
      sent.put(tier.prefix() + key, bytes.clone());
    }
    switch (damage) {
      case 0 -> change(() -> objects.put(tier.prefix() + key, withFlippedBit(bytes)));
      case 1 ->
          change(() -> objects.put(tier.prefix() + key, Arrays.copyOf(bytes, bytes.length / 2)));
      case 2 -> change(() -> {});
      default -> change(() -> objects.put(tier.prefix() + key, bytes));
    }
  }

  @Override
  public Slice get(Tier tier, String key, long offset, int length) throws IOException {
    failIf(BucketFault.DOWN);
    refuseIfDue(tier, key);
    byte[] object = objects.get(tier.prefix() + key);
    if (object == null || offset >= object.length) {
      return Slice.EMPTY;
    }
    if (ImageId.parse(key.substring(key.lastIndexOf('/') + 1)) != null) {
      read.add(tier.prefix() + key);
      Runnable waiting = awaitingRead.remove(tier.prefix() + key);
      if (waiting != null) {
        scheduler.after(1, waiting);
      }
    }
    byte[] range =
        Arrays.copyOfRange(object, (int) offset, (int) Math.min(object.length, offset + length));
    if (hits(BucketFault.BAD_READ)) {
      badReadNanos = scheduler.nowNanos();
      return scheduler.random().nextInt(4) == 0 ? Slice.EMPTY : Slice.of(withFlippedBit(range));
    }
    return Slice.of(range);
  }

  /**
   * Applies {@link BucketFault#BAD_READ} to bytes from elsewhere, as if they were damaged in
   * memory.
   */
  Slice maybeFlipBit(Slice bytes) {
    if (bytes.length() == 0 || !hits(BucketFault.BAD_READ)) {
      return bytes;
    }
    badReadNanos = scheduler.nowNanos();
    return Slice.of(withFlippedBit(bytes.toBytes()));
  }

  /** Returns short pages, as a real store may. */
  @Override
  public List<Entry> list(Tier tier, String prefix, String startAfter, int max) throws IOException {
    failIf(BucketFault.DOWN);
    return objects
        .tailMap(tier.prefix() + (startAfter.isEmpty() ? prefix : startAfter), startAfter.isEmpty())
        .entrySet()
        .stream()
        .takeWhile(each -> each.getKey().startsWith(tier.prefix() + prefix))
        .limit(Math.min(max, 4 + scheduler.random().nextInt(20)))
        .map(each ->
            new Entry(each.getKey().substring(tier.prefix().length()), each.getValue().length))
        .toList();
  }

  @Override
  public void delete(Tier tier, String key) throws IOException {
    onChange.accept(key);
    refuseIfDue(tier, key);
    change(() -> objects.remove(tier.prefix() + key));
  }

  @Override
  public List<String> inspect(Tier tier) throws Expiring {
    if (expiring) {
      throw new Expiring("a lifecycle rule expires the tier's objects");
    }
    return List.of();
  }

  @Override
  public List<String> tiersWithCredentials() {
    return credentials;
  }

  @Override
  public void throttle(int bytes) {}
}
