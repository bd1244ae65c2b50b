package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.RequestId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends many changes of the namespace together, so that they share messages, log entries and syncs.
 * A batch is not thread-safe.
 *
 * <pre>{@code
 * NamespaceBatch batch = fs.batch();
 * List<NamespaceBatch.Outcome> outcomes =
 *     paths.stream().map(path -> batch.delete(path, false)).toList();
 * batch.run();
 * for (NamespaceBatch.Outcome each : outcomes) {
 *   each.check();
 * }
 * }</pre>
 *
 * <p>A batch is not atomic. Each change is applied at most once, and succeeds or fails like the
 * single call. Changes of the same path, or of a path and one below it, are applied in the order in
 * which they were added. Others may be applied in any order.
 */
public final class NamespaceBatch {
  private static final int CHANGES_PER_GROUP = 256;
  private static final int BYTES_PER_GROUP = 4 << 20;

  private final ClusterSession session;
  private final SharedAppenderCache shared;
  private final List<Outcome> queued = new ArrayList<>();

  NamespaceBatch(ClusterSession session, SharedAppenderCache shared) {
    this.session = session;
    this.shared = shared;
  }

  /** Builds the request of a change, or returns null if the change needs several. */
  private interface Request {
    @Nullable Function<RequestId, Change> build() throws OnceFsException;
  }

  private interface Step {
    void run() throws IOException;
  }

  /** The outcome of one change, which is known after {@link #run}. */
  public static final class Outcome {
    private final String path;
    private final int bytes;
    private final Request request;

    /** Makes the change without the batch, if the masters cannot do it with one request. */
    private final @Nullable Step fallback;

    private boolean ended;
    private @Nullable IOException failure;

    private Outcome(String path, int bytes, Request request, @Nullable Step fallback) {
      this.path = Objects.requireNonNull(path, "path");
      this.bytes = bytes;
      this.request = request;
      this.fallback = fallback;
    }

    /**
     * Returns if the change has succeeded, and otherwise throws what the single call would.
     *
     * @throws IllegalStateException if the batch has not run
     */
    public void check() throws IOException {
      if (!ended) {
        throw new IllegalStateException("the batch has not run");
      } else if (failure != null) {
        throw failure;
      }
    }

    private void end(Step step) {
      try {
        step.run();
      } catch (IOException failed) {
        failure = failed;
      }
      ended = true;
    }
  }

  /** Adds a {@link OnceFs#mkdirs}. */
  public Outcome mkdirs(String path) {
    return add(
        new Outcome(path, 0, () -> id -> new MasterRequest.MakeDirectory(id, path, true), null));
  }

  /** Adds a {@link OnceFs#delete(String, boolean)}. */
  public Outcome delete(String path, boolean recursive) {
    return add(
        new Outcome(path, 0, () -> id -> new MasterRequest.Delete(id, path, recursive), null));
  }

  /** Adds a {@link OnceFs#delete(String, boolean, FileCondition)}. */
  public Outcome delete(String path, boolean recursive, FileCondition condition) {
    FileChange.Condition required = condition.condition();
    return add(
        new Outcome(
            path, 0, () -> id -> new FileChange.DeleteIf(id, path, recursive, required), null));
  }

  /**
   * Adds a {@link FileBuilder#put} of a copy of these bytes. A file that needs a temporary one,
   * such as a file of over 256 KiB, gains nothing from the batch.
   *
   * @param file a builder of the same client
   */
  public Outcome put(FileBuilder file, byte[] content) {
    NewFileSpec spec = file.spec();
    byte[] copy = content.clone();
    return add(
        new Outcome(
            spec.path(),
            copy.length,
            () -> file.smallRequest(spec, Slice.of(copy)),
            () -> file.put(spec, new ByteArrayInputStream(copy))));
  }

  private Outcome add(Outcome change) {
    queued.add(change);
    return change;
  }

  /**
   * Sends the changes that were added since the last call, and waits for their outcomes. After a
   * timeout or an interrupt, those that were not sent yet fail with {@link Unavailable}, and have
   * no effect.
   */
  public void run() {
    List<Outcome> all = List.copyOf(queued);
    queued.clear();
    IOException stop = null;
    int next = 0;
    while (next < all.size() && stop == null) {
      List<Outcome> group = all.subList(next, groupEnd(all, next));
      stop = send(group);
      next += group.size();
    }
    for (Outcome each : all) {
      if (!each.ended) {
        each.failure =
            new Unavailable(
                "not done, because an earlier change failed: "
                    + Objects.requireNonNull(stop).getMessage());
        each.ended = true;
      }
    }
  }

  /** Returns the end of the longest run of changes whose order does not matter. */
  private static int groupEnd(List<Outcome> all, int from) {
    Set<String> paths = new HashSet<>();
    Set<String> ancestors = new HashSet<>();
    long bytes = 0;
    int end = from;
    while (end < all.size() && end - from < CHANGES_PER_GROUP && bytes < BYTES_PER_GROUP) {
      Outcome change = all.get(end);
      List<String> above = ancestorsOf(change.path);
      if (!Collections.disjoint(paths, above)
          || ancestors.contains(change.path)
          || !paths.add(change.path)) {
        break;
      }
      ancestors.addAll(above);
      bytes += change.bytes;
      end++;
    }
    return end;
  }

  private static List<String> ancestorsOf(String path) {
    List<String> ancestors = new ArrayList<>();
    // A longer path is refused.
    int end = Math.min(path.length(), Limits.PATH_BYTES_MAX);
    for (int slash = path.lastIndexOf('/', end);
        slash > 0;
        slash = path.lastIndexOf('/', slash - 1)) {
      ancestors.add(path.substring(0, slash));
    }
    return ancestors;
  }

  /** Returns the failure that would affect later changes too, or null if there is none. */
  private @Nullable IOException send(List<Outcome> group) {
    List<Outcome> sent = new ArrayList<>();
    List<Function<RequestId, Change>> requests = new ArrayList<>();
    for (Outcome each : group) {
      try {
        TextChecks.path(each.path);
        Function<RequestId, Change> request = each.request.build();
        if (request != null) {
          sent.add(each);
          requests.add(request);
        }
      } catch (OnceFsException invalid) {
        each.failure = invalid;
        each.ended = true;
      }
    }
    Iterator<CompletableFuture<MasterReply.Changed>> answers =
        session.changeAll(requests).iterator();
    for (Outcome each : sent) {
      CompletableFuture<MasterReply.Changed> answer = answers.next();
      each.end(() -> shared.forgetAfter(() -> ExceptionMapper.await(answer), each.path));
      if (each.fallback != null && each.failure instanceof LimitExceeded) {
        each.failure = null;
        each.ended = false;
      }
    }
    IOException stop =
        group.stream()
            .map(each -> each.failure)
            .filter(NamespaceBatch::stops)
            .findFirst()
            .orElse(null);
    for (Outcome each : group) {
      if (!each.ended && stop == null) {
        each.end(Objects.requireNonNull(each.fallback));
        stop = stops(each.failure) ? each.failure : null;
      }
    }
    return stop;
  }

  private static boolean stops(@Nullable IOException failure) {
    return failure instanceof Unavailable
        || failure instanceof DeadlineExceeded
        || failure instanceof OutcomeUnknown
        || failure instanceof Interrupted;
  }
}
