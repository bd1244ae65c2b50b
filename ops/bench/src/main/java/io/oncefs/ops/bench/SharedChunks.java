package io.oncefs.ops.bench;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Footprint;
import io.oncefs.ops.bench.measure.Parallel;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.ops.testcluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Measures the operations that share chunks: what they cost in time and space, and how long other
 * changes wait.
 */
public final class SharedChunks {
  private static final int SMALL_CHUNK_BYTES = 64 << 10;
  private static final int REAL_CHUNKS_MAX = 640;
  private static final int FILES_PER_DIRECTORY = 1_000;

  private final OnceFs fs;
  private final ProcessCluster cluster;
  private final Processes processes;
  private final String root;
  private int names;

  private interface Operation {
    void run() throws IOException;
  }

  /**
   * @param root a directory that nobody else uses
   */
  public SharedChunks(OnceFs fs, ProcessCluster cluster, Processes processes, String root) {
    this.fs = fs;
    this.cluster = cluster;
    this.processes = processes;
    this.root = root;
  }

  /** Clones and concatenates a file of at least 4 GiB, which is made of copies of the given one. */
  public List<Figures> largeFile(String part) throws IOException, InterruptedException {
    FileInfo info = fs.stat(part);
    long bytes = info.length() - info.firstOffset();
    return operations(
        "4 GiB", repeated(part, (int) Math.min(1_000, ((4L << 30) + bytes - 1) / bytes)));
  }

  /**
   * Clones, concatenates and truncates a file of about this many chunks. Beyond 640 chunks, the
   * file refers to the same chunks repeatedly.
   */
  public List<Figures> manyChunks(int chunks) throws IOException, InterruptedException {
    String path = newPath();
    fs.create(path, new FileSettings(0, 0, SMALL_CHUNK_BYTES));
    int real = Math.min(chunks, REAL_CHUNKS_MAX);
    try (Appender appender = fs.appender(path).open()) {
      while (fs.stat(path).chunks() < real) {
        appender.append(new byte[SMALL_CHUNK_BYTES]);
      }
    }
    return operations(chunks + " chunks", chunks == real ? path : repeated(path, chunks / real));
  }

  /** Takes a snapshot of this many files, each with one extent. */
  public Figures snapshot(int files) throws IOException, InterruptedException {
    String original = newPath();
    fs.append(original, new byte[1]);
    String tree = newPath();
    Parallel.forEach(
        (files + FILES_PER_DIRECTORY - 1) / FILES_PER_DIRECTORY, i -> fs.mkdirs(tree + "/" + i));
    Parallel.forEach(
        files, i -> fs.clone(original, tree + "/" + i / FILES_PER_DIRECTORY + "/" + i));
    return measure("snapshot " + files + " files", () -> fs.createSnapshot(tree, newPath()));
  }

  private String repeated(String part, int times) throws IOException {
    List<String> copies = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      copies.add(fs.clone(part, newPath()).path());
    }
    return fs.concat(fs.newFile(newPath()).create().path(), copies).path();
  }

  private List<Figures> operations(String size, String file)
      throws IOException, InterruptedException {
    String clone = newPath();
    String target = fs.newFile(newPath()).create().path();
    return List.of(
        measure("clone " + size, () -> fs.clone(file, clone)),
        measure("concat " + size, () -> fs.concat(target, List.of(clone))),
        measure("truncate " + size, () -> fs.truncate(target, 0)));
  }

  private Figures measure(String key, Operation operation)
      throws IOException, InterruptedException {
    MetadataProbe probe = new MetadataProbe(fs, processes.clock(), newPath()).start();
    Path store = cluster.data(cluster.chunkserver(0));
    double diskBefore = Footprint.diskMib(store);
    Sample before = processes.sample();
    probe.startMeasuring();
    long startNanos = processes.clock().nanos();
    operation.run();
    double millis = (processes.clock().nanos() - startNanos) / 1e6;
    Sample after = processes.sample();
    return Figures.ofPause(
        key,
        millis,
        before,
        after,
        Map.of(
            "changeMaxMillis", probe.finish().toMillis(),
            "diskGrowthMib", Math.round(Footprint.diskMib(store) - diskBefore),
            "masterResidentMib", Math.round(Footprint.residentMib(cluster.master(0).pid()))));
  }

  private String newPath() {
    return root + "/" + names++;
  }
}
