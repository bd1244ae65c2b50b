package io.oncefs.chunk.tier;

import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.tier.ErasureCode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads an erasure-coded image. It decodes only the ranges whose own fragment cannot be read. Its
 * methods block.
 */
final class StripeReader implements ImageReader.Source {
  /** Decoding holds this much of several fragments at a time. */
  private static final int DECODED_BYTES_MAX = 512 << 10;

  private final ImageLocation image;
  private final ErasureCode code;
  private final long fragmentBytes;
  private final FragmentReads reads;

  /** The fragments that this reader has failed to read. */
  private final Set<Integer> failed = new HashSet<>();

  private boolean degraded;

  StripeReader(ImageLocation image, FragmentReads reads) {
    this.image = image;
    this.code = image.code();
    this.fragmentBytes = image.fragment(0).length();
    this.reads = reads;
  }

  /** Whether it had to decode, in which case the masters may know newer locations. */
  boolean isDegraded() {
    return degraded;
  }

  private interface Part {
    Slice read(int index, long offset, int length) throws IOException;
  }

  @Override
  public Slice get(long offset, int length) throws IOException {
    return join(offset, length, fragmentBytes, this::read);
  }

  /** Like {@link #get}, but fails instead of decoding. */
  Slice getStored(long offset, int length) throws IOException {
    return join(offset, length, fragmentBytes, this::readStored);
  }

  /** Reads a range of consecutive parts of equal size. */
  private static Slice join(long offset, int length, long partBytes, Part parts)
      throws IOException {
    if (offset % partBytes + length <= partBytes) {
      return parts.read((int) (offset / partBytes), offset % partBytes, length);
    }
    byte[] all = new byte[length];
    for (int done = 0; done < length; ) {
      long at = offset + done;
      int count = (int) Math.min(length - done, partBytes - at % partBytes);
      parts.read((int) (at / partBytes), at % partBytes, count).copyTo(all, done);
      done += count;
    }
    return Slice.of(all);
  }

  /** Returns a range of any fragment. */
  Slice read(int index, long offset, int length) throws IOException {
    Slice stored =
        isAvoided(index) ? null : reads.read(image, index, offset, length).join().bytes();
    if (stored != null) {
      return stored;
    }
    failed.add(index);
    degraded = true;
    return join(
        0,
        length,
        DECODED_BYTES_MAX,
        (piece, start, count) -> decode(index, offset + (long) piece * DECODED_BYTES_MAX, count));
  }

  private boolean isAvoided(int index) {
    return failed.contains(index) || reads.isUnlikely(image.fragments().get(index));
  }

  /**
   * Reads as few fragments as possible. Those that have failed before come last, because they may
   * work for this range.
   */
  private Slice decode(int index, long offset, int length) throws IOException {
    Deque<Integer> untried =
        IntStream.range(0, code.fragments())
            .boxed()
            .sorted(Comparator.comparing(this::isAvoided))
            .collect(Collectors.toCollection(ArrayDeque::new));
    SortedMap<Integer, Slice> known = new TreeMap<>();
    SortedMap<Integer, FragmentReads.Result> failures = new TreeMap<>();
    while (known.size() < code.data() && !untried.isEmpty()) {
      Map<Integer, CompletableFuture<FragmentReads.Result>> pending = new TreeMap<>();
      while (known.size() + pending.size() < code.data() && !untried.isEmpty()) {
        int next = untried.remove();
        pending.put(next, reads.read(image, next, offset, length));
      }
      pending.forEach(
          (each, future) -> {
            FragmentReads.Result result = future.join();
            Slice bytes = result.bytes();
            if (bytes == null) {
              failed.add(each);
              failures.put(each, result);
            } else {
              known.put(each, bytes);
            }
          });
    }
    Slice stored = known.get(index);
    if (stored != null) {
      return stored;
    } else if (known.size() < code.data()) {
      throw failure(failures, code.parity());
    }
    return ReedSolomon.compute(code, known, List.of(index)).get(0);
  }

  private Slice readStored(int index, long offset, int length) throws IOException {
    FragmentReads.Result result = reads.read(image, index, offset, length).join();
    Slice bytes = result.bytes();
    if (bytes == null) {
      throw failure(Map.of(index, result), 0);
    }
    return bytes;
  }

  /**
   * Returns {@link ImageDamaged} if more fragments are lost than tolerated, and otherwise a
   * temporary failure.
   */
  private IOException failure(Map<Integer, FragmentReads.Result> failures, int tolerated) {
    Map.Entry<Integer, FragmentReads.Result> first = failures.entrySet().iterator().next();
    String problem =
        "lacks "
            + failures.size()
            + " of its "
            + code.fragments()
            + " fragments; for example, fragment "
            + first.getKey()
            + " "
            + first.getValue().problem();
    return failures.values().stream().filter(FragmentReads.Result::lost).count() > tolerated
        ? new ImageDamaged(image, problem)
        : new IOException("the stripe of " + image.id().chunk() + " " + problem);
  }

  /** Returns the frame that continues a fragment at a position. */
  ChunkReply.Batches rebuild(int index, Position at, ReplicaLocation holder) throws IOException {
    Fragment fragment = image.fragment(index);
    if (at.length() >= fragmentBytes) {
      throw new IOException(fragment.id() + " ends before " + at);
    }
    return fragment.frame(at, read(index, at.length(), fragment.cellBytesAt(at.length())), holder);
  }

  /**
   * Checks that a range of all fragments can be read, and that the parity gives back the data that
   * it would replace.
   */
  void verifyParity(long offset, int length) throws IOException {
    SortedMap<Integer, Slice> all = new TreeMap<>();
    for (int index = 0; index < code.fragments(); index++) {
      all.put(index, readStored(index, offset, length));
    }
    SortedMap<Integer, Slice> replaced = all.headMap(code.parity());
    if (!ReedSolomon.compute(code, all.tailMap(code.parity()), List.copyOf(replaced.keySet()))
        .equals(List.copyOf(replaced.values()))) {
      throw new ImageDamaged(image, "does not match its parity at offset " + offset);
    }
  }
}
