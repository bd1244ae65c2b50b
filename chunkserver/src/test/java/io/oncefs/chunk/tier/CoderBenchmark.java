package io.oncefs.chunk.tier;

import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.io.erasurecode.ErasureCoderOptions;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawDecoder;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawEncoder;

/**
 * Prints the speed of the 6+3 coder beside that of Hadoop's, in alternating rounds on one thread.
 */
public final class CoderBenchmark {
  private static final ErasureCode CODE = new ErasureCode(6, 3);
  private static final int CELL_BYTES = 1 << 20;
  private static final int STRIPES_PER_ROUND = 100;

  private CoderBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    byte[][] data = new byte[CODE.data()][CELL_BYTES];
    byte[][] parity = new byte[CODE.parity()][CELL_BYTES];
    Stream.of(data).forEach(new SplittableRandom(1)::nextBytes);
    ErasureCoderOptions options = new ErasureCoderOptions(CODE.data(), CODE.parity());
    RSRawEncoder encoder = new RSRawEncoder(options);
    RSRawDecoder decoder = new RSRawDecoder(options);
    byte[][] all = Stream.concat(Stream.of(data), Stream.of(parity)).toArray(byte[][]::new);
    SortedMap<Integer, Slice> cells = new TreeMap<>();
    Stream.of(all).forEach(each -> cells.put(cells.size(), Slice.of(each)));
    byte[][] survivors = all.clone();
    Arrays.fill(survivors, 0, CODE.parity(), null);
    byte[][] decoded = new byte[CODE.parity()][CELL_BYTES];
    for (int round = 0; round < 6; round++) {
      System.out.printf(
          Locale.ROOT,
          "encode: OnceFS %d MB/s, Hadoop %d MB/s; decode three: OnceFS %d MB/s, Hadoop %d MB/s%n",
          speed(() -> ReedSolomon.compute(CODE, cells.headMap(CODE.data()), List.of(6, 7, 8))),
          speed(() -> encoder.encode(data, parity)),
          speed(() -> ReedSolomon.compute(CODE, cells.tailMap(CODE.parity()), List.of(0, 1, 2))),
          speed(() -> decoder.decode(survivors, new int[] {0, 1, 2}, decoded)));
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Returns the data bytes per microsecond. */
  private static long speed(Work stripe) throws IOException {
    Clock clock = new RealHost(new HaltOnFault()).clock();
    long start = clock.nanos();
    for (int i = 0; i < STRIPES_PER_ROUND; i++) {
      stripe.run();
    }
    return 1_000L * STRIPES_PER_ROUND * CODE.data() * CELL_BYTES / (clock.nanos() - start);
  }
}
