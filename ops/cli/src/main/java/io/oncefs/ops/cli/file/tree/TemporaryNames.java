package io.oncefs.ops.cli.file.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.TemporaryUpload;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Names the temporary files of one copy. The names begin with a hash of the copy's source and
 * target, so a later run of the same command finds those that an interrupted run left behind. They
 * end with a random number, so a run never renames a file that another run is writing.
 */
final class TemporaryNames {

  private final String id;
  private final AtomicInteger next =
      new AtomicInteger((int) new RealHost(new HaltOnFault()).entropy().nextLong());

  TemporaryNames(String source, String target) {
    MessageDigest digest = Streams.sha256();
    digest.update((source + "\n" + target).getBytes(UTF_8));
    this.id = Streams.hex(digest);
  }

  /** Identifies the source and the target. */
  String id() {
    return id;
  }

  String prefix() {
    return TemporaryUpload.PREFIX + id.substring(0, 8);
  }

  /** The name of the empty file that marks a directory as an incomplete copy. */
  String marker() {
    return prefix() + "00000000";
  }

  String next() {
    // Odd, and so never the marker.
    return prefix() + HexFormat.of().toHexDigits(next.getAndAdd(2) | 1);
  }
}
