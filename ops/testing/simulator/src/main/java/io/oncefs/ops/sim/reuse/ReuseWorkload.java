package io.oncefs.ops.sim.reuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs producers that use their numbers again. Jobs share transaction names, and choose any files
 * and sequences. Named writers repeat old records in a log that is reinstated from snapshots. An
 * answer "duplicate" must always be true, and nothing may be stored twice.
 */
public final class ReuseWorkload extends ActorWorkload {
  static final String ROOT = "/reuse";
  static final int OUTPUTS = 3;

  private static final FileOptions OPTIONS = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);

  /**
   * One generation of the log.
   *
   * @param acknowledged the highest sequence of each writer that this file is known to have
   */
  record Log(String directory, FileId file, Map<String, Long> acknowledged) {
    String path() {
      return directory + "/app";
    }
  }

  final List<FileId> outputs = new ArrayList<>();

  /** The files of each commit that was acknowledged, by its name and sequence. */
  final Map<String, Set<FileId>> commits = new HashMap<>();

  final Map<String, Long> lastSequences = new HashMap<>();

  private final Map<FileId, String> contents = new HashMap<>();
  private @Nullable Log log;
  private int numbers;

  public ReuseWorkload(SimCluster cluster, Run run, int attempts) {
    super(cluster, run, attempts);
  }

  static String outputPath(int index) {
    return ROOT + "/out-" + index;
  }

  Log log() {
    return Objects.requireNonNull(log);
  }

  void continueIn(Log reinstated) {
    log = reinstated;
  }

  int nextNumber() {
    return ++numbers;
  }

  void require(boolean holds, String otherwise) {
    if (!holds) {
      run.anomaly(otherwise);
    }
  }

  /** Returns the final bytes of a file, with spaces for trimmed ones; null for an earlier log. */
  @Nullable String contentOf(FileId file) {
    return contents.get(file);
  }

  @Override
  public void setUp(SimClient client) {
    for (int i = 0; i < OUTPUTS; i++) {
      outputs.add(create(client, outputPath(i)));
    }
    log = new Log(ROOT + "/log-0", create(client, ROOT + "/log-0/app"), new HashMap<>());
  }

  private FileId create(SimClient client, String path) {
    return change(client, id -> new MasterRequest.CreateFile(id, path, OPTIONS, true, true)).file();
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    Actor writer = new RepeatingWriter(this, client, "writer-" + index);
    return List.of(
        new Job(this, client),
        writer,
        index == 0 ? new Reinstater(this, client) : new Job(this, client));
  }

  @Override
  public void settle(SimClient client) {
    for (int i = 0; i < OUTPUTS; i++) {
      seal(client, outputPath(i));
    }
    seal(client, log().path());
  }

  @Override
  public void check(SimClient client) {
    Map<String, String> attempts = new HashMap<>();
    for (FileId each : outputs) {
      Set<String> seen = new HashSet<>();
      for (String line : readLines(client, each)) {
        String key = line.substring(0, line.lastIndexOf(' '));
        require(
            seen.add(key) && attempts.computeIfAbsent(key, first -> line).equals(line),
            "the transaction " + key + " is stored twice");
      }
    }
    Map<String, Long> last = new HashMap<>();
    for (String line : readLines(client, log().file())) {
      String[] words = line.split(" ", -1);
      long sequence = Long.parseLong(words[1]);
      Long before = last.put(words[0], sequence);
      require(
          before == null || before + 1 == sequence,
          "the log has sequence " + sequence + " of " + words[0] + " after " + before);
    }
    runFinalChecks();
  }

  private List<String> readLines(SimClient client, FileId file) {
    FileReadSession reader = run.await(client.session().reader(file), "a reader");
    long length = run.await(reader.length(), "the length of a file");
    long first = reader.firstOffset();
    StringBuilder text = new StringBuilder();
    if (first < length) {
      run.await(reader.read(first, (int) (length - first), length), "a file to be read")
          .forEach(each -> text.append(new String(each.toBytes(), UTF_8)));
    }
    contents.put(file, " ".repeat((int) first) + text);
    return text.toString().lines().toList();
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, ROOT);
  }
}
