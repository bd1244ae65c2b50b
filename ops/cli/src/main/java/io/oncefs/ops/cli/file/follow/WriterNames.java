package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.Limits;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.file.transfer.Streams;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Names the writers whose sequence numbers hold the state of {@code append --follow}. */
final class WriterNames {
  private final LogGlob glob;
  private final @Nullable String chosen;

  /**
   * Creates the names for the logs of a glob.
   *
   * @param chosen the user's name; null for names that are derived from this host and the paths
   */
  WriterNames(LogGlob glob, @Nullable String chosen) {
    this.glob = glob;
    this.chosen = chosen;
  }

  /** Returns the writer of a log's lines, whose sequence is a {@link LogPosition}. */
  String lines(Path log) throws IOException {
    if (chosen != null) {
      return glob.isPattern()
          ? shorten(chosen + ":" + Printable.of(glob.relativize(log).toString()))
          : chosen;
    }
    // Resolve the directory, so that every spelling of it gives the same name. The log itself may
    // be a link that changes.
    return onThisHost(log.resolveSibling(".").toRealPath().resolve(log.getFileName()));
  }

  /**
   * Returns the path by which to follow a log. A name that is derived from the real directory must
   * stay with that directory, also when a link to it is pointed elsewhere.
   */
  Path pin(Path log) throws IOException {
    List<Path> chain = chosen == null ? LogLinks.chainOf(log) : List.of();
    return chain.isEmpty() || chain.get(0).equals(log.toAbsolutePath().normalize())
        ? log
        : chain.get(0);
  }

  /** Returns the writer that has one record once a first run has seen the logs of its time. */
  String start() throws IOException {
    return shorten(
        (chosen == null ? onThisHost(glob.typed().toAbsolutePath().normalize()) : chosen)
            + "#start");
  }

  /** Returns the writer whose sequence is the {@link Watermark} of a log. */
  static String watermarks(String lines) {
    return shorten(lines + "#rotation");
  }

  /** Returns the writer of the newlines that end a log's incomplete lines. */
  static String newlines(String lines) {
    return shorten(lines + "#newline");
  }

  private static String onThisHost(Path path) throws IOException {
    // The kernel knows the name even if it does not resolve.
    Path kernel = Path.of("/proc/sys/kernel/hostname");
    String host =
        Files.exists(kernel)
            ? Files.readString(kernel).strip()
            : InetAddress.getLocalHost().getHostName();
    return shorten(Printable.of("follow:" + host + ":" + path));
  }

  /** Replaces a name that is too long with its hash, but keeps the user that it belongs to. */
  private static String shorten(String name) {
    if (name.getBytes(UTF_8).length <= Limits.WRITER_NAME_BYTES_MAX) {
      return name;
    }
    MessageDigest digest = Streams.sha256();
    digest.update(name.getBytes(UTF_8));
    String user = name.startsWith("@") ? name.substring(0, name.indexOf('/') + 1) : "";
    return user + "follow:" + Streams.hex(digest);
  }
}
