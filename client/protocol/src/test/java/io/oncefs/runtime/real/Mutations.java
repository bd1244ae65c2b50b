package io.oncefs.runtime.real;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Feeds a parser seeded mutations of valid inputs. Anything that the parser throws fails the test,
 * and so does an input for which it allocates too much.
 *
 * <p>With {@code -Doncefs.fuzz.seconds=600} it runs for that long.
 */
public final class Mutations {
  private static final long SECONDS = Long.getLong("oncefs.fuzz.seconds", 0);
  private static final long ALLOCATED_BYTES_MAX = 32 << 20;
  private static final int[] EDGES = {0, 1, 0x7f, 0x80, 0xff};

  /** Parses one input. */
  public interface Parser {
    /** Returns false if the input was rejected with the parser's own kind of error. */
    boolean accepts(byte[] input) throws Exception;
  }

  private Mutations() {}

  /** Tries at least this many inputs, of which the parser must reject some. */
  public static void run(String name, int rounds, List<byte[]> valid, Parser parser)
      throws Exception {
    for (byte[] each : valid) {
      assertTrue(parser.accepts(each), name + " rejects a valid input");
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    long rejected = 0;
    long most = 0;
    long seed = 0;
    for (; seed < rounds || System.nanoTime() - end < 0; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] input = valid.get(random.nextInt(valid.size()));
      for (int changes = random.nextInt(1, 5); changes > 0; changes--) {
        input = mutate(input, random);
      }
      long before = threads.getCurrentThreadAllocatedBytes();
      try {
        rejected += parser.accepts(input) ? 0 : 1;
      } catch (Exception | Error untyped) {
        throw new AssertionError(name + " failed on seed " + seed, untyped);
      }
      most = Math.max(most, threads.getCurrentThreadAllocatedBytes() - before);
      assertTrue(most <= ALLOCATED_BYTES_MAX, name + " allocated " + most + " on seed " + seed);
    }
    assertTrue(rejected > 0, name + " rejects nothing");
    if (SECONDS > 0) {
      System.out.println(
          name
              + ": "
              + seed
              + " inputs, "
              + rejected
              + " rejected, at most "
              + most
              + " bytes allocated");
    }
  }

  private static byte[] mutate(byte[] input, SplittableRandom random) {
    if (input.length == 0) {
      return input;
    }
    byte[] bytes = input.clone();
    int at = random.nextInt(bytes.length);
    // Padding is of little interest.
    for (int tries = 0; tries < 64 && bytes[at] == 0 && random.nextInt(16) > 0; tries++) {
      at = random.nextInt(bytes.length);
    }
    int span = Math.min(random.nextInt(1, 11), bytes.length - at);
    switch (random.nextInt(9)) {
      case 0 -> bytes = Arrays.copyOf(bytes, at);
      case 1 -> Arrays.fill(bytes, at, at + span, (byte) EDGES[random.nextInt(EDGES.length)]);
      case 2 -> System.arraycopy(input, random.nextInt(input.length - span + 1), bytes, at, span);
      case 3 -> {
        bytes = Arrays.copyOf(input, input.length + span);
        System.arraycopy(input, at, bytes, at + span, input.length - at);
      }
      case 4 -> {
        bytes = Arrays.copyOf(input, input.length - span);
        System.arraycopy(input, at + span, bytes, at, bytes.length - at);
      }
      case 5 -> bytes[at] = (byte) random.nextInt();
      case 6 -> {
        bytes = Arrays.copyOf(input, input.length + 1);
        System.arraycopy(input, at, bytes, at + 1, input.length - at);
        bytes[at] = (byte) random.nextInt();
      }
      default -> bytes[at] ^= (byte) (1 << random.nextInt(8));
    }
    return bytes;
  }
}
