package io.oncefs.chunk.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ErasureCode;
import java.io.IOException;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.io.erasurecode.ErasureCoderOptions;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawEncoder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class ReedSolomonTest {
  @ParameterizedTest
  @FieldSource("io.oncefs.protocol.tier.ErasureCode#ALL")
  void theParityEqualsHadoops(ErasureCode code) throws IOException {
    SplittableRandom random = new SplittableRandom(code.data());
    for (int length : new int[] {1, 7, 8, 9, 2_047, 2_048, 2_049, 100_003}) {
      byte[][] data = new byte[code.data()][length];
      SortedMap<Integer, Slice> known = new TreeMap<>();
      for (byte[] each : data) {
        random.nextBytes(each);
        byte[] unaligned = new byte[length + 3];
        System.arraycopy(each, 0, unaligned, 3, length);
        known.put(known.size(), Slice.of(unaligned, 3, length));
      }
      byte[][] parity = new byte[code.parity()][length];
      new RSRawEncoder(new ErasureCoderOptions(code.data(), code.parity())).encode(data, parity);

      assertEquals(
          Stream.of(parity).map(Slice::of).toList(),
          ReedSolomon.compute(
              code, known, IntStream.range(code.data(), code.fragments()).boxed().toList()));
    }
  }
}
