package io.oncefs.ops.gateway.protocol;

import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.real.SystemEntropy;
import java.util.HexFormat;

/** Creates the ids of the responses that S3Proxy does not write. They have the form of its own. */
final class RequestIds {
  static final String HEADER = "x-amz-request-id";

  private static final Entropy ENTROPY = new SystemEntropy();

  private RequestIds() {}

  static String next() {
    return HexFormat.of().withUpperCase().toHexDigits(ENTROPY.nextLong());
  }
}
