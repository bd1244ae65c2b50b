package io.oncefs.ops.gateway.stream;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.Appender;
import io.oncefs.client.FileBuilder;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.common.Printable;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.store.SharedDirectories;
import io.oncefs.runtime.Entropy;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates streams and forks. A new stream appears with all its content and settings at once. */
public final class StreamCreation {
  private static final Logger LOG = LoggerFactory.getLogger(StreamCreation.class);

  private static final int PRIVATE_DIRECTORY = 0b111_000_000;

  /**
   * The headers of a request to create a stream.
   *
   * @param umask the permissions that a new stream must not have, unless it is a fork
   */
  public record Request(
      @Nullable ContentType type, Expiry expiry, boolean closed, @Nullable Fork fork, int umask) {}

  /**
   * A stream that has the requested settings.
   *
   * @param created false if it existed before
   */
  public record Result(StreamFile stream, boolean created) {}

  private final Streams streams;
  private final String root;
  private final Entropy entropy;

  /**
   * Creates the service.
   *
   * @param root the directory whose subdirectories are also S3 buckets
   */
  public StreamCreation(Streams streams, String root, Entropy entropy) {
    this.root = root;
    this.streams = streams;
    this.entropy = entropy;
  }

  /** Creates a stream, unless one exists that has the same settings and begins with the body. */
  public Result create(Caller caller, String path, Request request, byte[] body)
      throws IOException {
    try {
      Result existing = find(caller, path, request, body);
      if (existing != null) {
        return existing;
      }
      try {
        return new Result(build(caller, path, request, body), true);
      } catch (AlreadyExists meanwhile) {
        existing = find(caller, path, request, body);
        if (existing == null) {
          throw StreamError.conflict(
              "an expired stream is at " + path + ", and could not be deleted");
        }
        return existing;
      }
    } catch (IsADirectory | NotADirectory inTheWay) {
      throw StreamError.conflict(String.valueOf(inTheWay.getMessage()));
    }
  }

  private @Nullable Result find(Caller caller, String path, Request request, byte[] body)
      throws IOException {
    StreamFile stream;
    try {
      stream = streams.open(caller, path);
    } catch (NotFound absent) {
      return null;
    }
    StreamConfig config = stream.config();
    Fork fork = request.fork();
    // A fork has inherited what the request leaves out.
    StreamConfig wanted = fork == null ? configOf(request) : inherit(request, config, List.of());
    if (!wanted.type().matches(config.type())
        || !wanted.expiry().equals(config.expiry())
        || (fork != null && !fork.describe().equals(config.forkedFrom()))
        || request.closed() != stream.info().finished()) {
      throw StreamError.conflict(
          "the stream exists with another content type, expiry, source or state; HEAD shows them");
    }
    byte[] bytes = encode(config.type(), body);
    long start =
        fork == null || config.ancestry().isEmpty() ? 0 : config.ancestry().get(0).position();
    if (bytes.length > 0 && !Repetitions.hasBytes(stream, start, bytes)) {
      throw StreamError.conflict(
          "the stream exists, and does not begin with this body; nothing was stored. Append it with"
              + " POST");
    }
    return new Result(stream, false);
  }

  private static StreamConfig configOf(Request request) {
    return new StreamConfig(
        Objects.requireNonNullElse(request.type(), ContentType.BYTES),
        request.expiry(),
        "",
        List.of());
  }

  private static StreamConfig inherit(
      Request request, StreamConfig source, List<StreamOffset> ancestry) {
    return new StreamConfig(
        Objects.requireNonNullElse(request.type(), source.type()),
        request.expiry().equals(Expiry.NEVER) ? source.expiry() : request.expiry(),
        Objects.requireNonNull(request.fork()).describe(),
        ancestry);
  }

  private StreamFile build(Caller caller, String path, Request request, byte[] body)
      throws IOException {
    OnceFs fs = caller.fs();
    Fork fork = request.fork();
    if (caller.secure()) {
      createBucket(fs, path);
      SharedDirectories.createAbove(fs, path);
    }
    if (fork == null && !request.closed()) {
      StreamConfig config = put(fs, path, path, request, body);
      return new StreamFile(caller, fs.channel(path), config);
    }
    String staged = beside(path);
    try {
      StreamConfig config =
          fork == null
              ? put(fs, staged, path, request, body)
              : fork(streams.open(caller, fork.source()), staged, path, request, body);
      if (request.closed()) {
        fs.finish(staged);
      }
      fs.rename(staged, path);
      return new StreamFile(caller, fs.channel(path), config);
    } catch (IOException failed) {
      discard(fs, staged);
      throw failed;
    }
  }

  /** Makes a new top directory private, as a new bucket is. */
  private void createBucket(OnceFs fs, String path) throws OnceFsException {
    int end = path.indexOf('/', root.length() + 1);
    if (end < 0 || fs.exists(path.substring(0, end))) {
      return;
    }
    fs.mkdirs(root);
    try {
      fs.mkdir(path.substring(0, end), PRIVATE_DIRECTORY);
    } catch (AlreadyExists meanwhile) {
      // Another request has created it.
    }
  }

  private String beside(String path) {
    return path.substring(0, path.lastIndexOf('/'))
        + "/.put-"
        + HexFormat.of().toHexDigits(entropy.nextLong());
  }

  private StreamConfig put(OnceFs fs, String path, String finalPath, Request request, byte[] body)
      throws IOException {
    StreamConfig config = configOf(request);
    byte[] bytes = encode(config.type(), body);
    FileBuilder file = fs.newFile(path).endsRecord(false).umask(request.umask());
    streams.attributesOfNew(fs, config, finalPath).forEach(file::attribute);
    var _ = bytes.length == 0 ? file.create() : file.put(new ByteArrayInputStream(bytes));
    return config;
  }

  private StreamConfig fork(
      StreamFile source, String path, String finalPath, Request request, byte[] body)
      throws IOException {
    ContentType type = source.config().type();
    if (request.type() != null && !request.type().matches(type)) {
      throw StreamError.conflict("a fork has the Content-Type of its source: " + type.text());
    }
    byte[] bytes = encode(type, body);
    OnceFs fs = source.fs();
    fs.mkdirs(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
    StreamConfig config =
        inherit(
            request, source.config(), Objects.requireNonNull(request.fork()).cloneTo(source, path));
    for (Map.Entry<String, byte[]> each :
        streams.attributesOfNew(fs, config, finalPath).entrySet()) {
      fs.setAttribute(path, each.getKey(), each.getValue());
    }
    if (bytes.length > 0) {
      try (Appender appender = fs.appender(path).create(false).open()) {
        appender.append(bytes);
      }
    }
    return config;
  }

  private static byte[] encode(ContentType type, byte[] body) throws StreamError {
    return type.isJson() && body.length > 0 ? JsonLines.fromBody(body) : body;
  }

  static void discard(OnceFs fs, String staged) {
    try {
      if (fs.exists(staged)) {
        fs.delete(staged, false);
        fs.emptyTrash(staged);
      }
    } catch (NotADirectory | PermissionDenied neverCreated) {
      // There is nothing to remove.
    } catch (OnceFsException failed) {
      LOG.warn("cannot remove {}: {}", Printable.of(staged), failed.getMessage());
    }
  }
}
