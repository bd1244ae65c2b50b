package io.oncefs.hadoop.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRange;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchLogTest {
  private static final BatchLog.State EMPTY = BatchLog.State.unlogged(List.of());

  private static final class MemoryFiles implements CheckpointFiles {
    final Map<String, String> texts = new TreeMap<>();

    @Override
    public boolean exists(String name) {
      return texts.containsKey(name);
    }

    @Override
    public String read(String name) throws IOException {
      String text = texts.get(name);
      if (text == null) {
        throw new FileNotFoundException(name);
      }
      return text;
    }

    @Override
    public void create(String name, String text) {
      texts.putIfAbsent(name, text);
    }

    @Override
    public List<String> list() {
      return List.copyOf(texts.keySet());
    }

    @Override
    public void delete(String name) {
      texts.remove(name);
    }

    long bytes() {
      return texts.values().stream().mapToLong(String::length).sum();
    }
  }

  /** The model keeps a whole copy of each batch. */
  private record Batch(String entry, List<InputPosition> files, List<InputRange> ranges) {}

  private final MemoryFiles directory = new MemoryFiles();
  private final MemoryFiles offsets = new MemoryFiles();
  private final BatchLog log = new BatchLog(directory);

  private static InputPosition at(long file, long offset) {
    return InputPosition.parse(
        "ab " + file + " " + file + " " + offset + " 0 0 open /\"é\" " + file);
  }

  private static List<InputPosition> files(int count) {
    return new ArrayList<>(IntStream.rangeClosed(1, count).mapToObj(id -> at(id, 5)).toList());
  }

  private static InputRange rangeTo(InputPosition end) {
    return new InputRange("/in/" + end.name(), end.atFileStart(), end);
  }

  private static String offsetOf(String entry) {
    return new StreamOffset.Logged("/in", "lines", entry, 0).json();
  }

  @Test
  void everyRetainedBatchCanBeRepeatedAfterCrashesAndCleanups() {
    for (int seed = 0; seed < 20; seed++) {
      try {
        runQuery(new Random(seed));
      } catch (IOException | AssertionError failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
  }

  private void runQuery(Random random) throws IOException {
    directory.texts.clear();
    int retained = 2 + random.nextInt(4);
    BatchLog.State state = log.append(EMPTY, files(random.nextInt(400)), List.of());
    // The model's first element is the initial offset, so element N is Spark's batch N - 1.
    List<Batch> model =
        new ArrayList<>(List.of(new Batch(state.entry(), state.files(), List.of())));
    List<Integer> logged = new ArrayList<>(List.of(0));
    for (int step = 0; step < 50; step++) {
      Batch changed = change(model.get(model.size() - 1), random);
      state = log.append(state, changed.files(), changed.ranges());
      model.add(new Batch(state.entry(), changed.files(), changed.ranges()));
      // Asynchronous progress tracking logs only some batches, but always the first.
      if (model.size() == 2 || random.nextInt(3) > 0) {
        logged.add(model.size() - 1);
      }
      if (logged.size() > retained + 1) {
        logged.subList(0, logged.size() - retained).clear();
      }
      offsets.texts.clear();
      for (int each : logged.subList(logged.get(0) == 0 ? 1 : 0, logged.size())) {
        String otherSource = offsetOf("batch-999-" + "0".repeat(32));
        offsets.create(
            Integer.toString(each - 1),
            String.join("\n", "v1", "{}", otherSource, offsetOf(model.get(each).entry())));
      }
      log.deleteUnused(offsets);

      int index = random.nextInt(logged.size());
      Batch start = model.get(logged.get(index));
      BatchLog.State loaded = log.load(start.entry());
      assertEquals(BatchLog.byKey(start.files()), loaded.positions());
      List<Batch> later = model.subList(logged.get(index) + 1, model.size());
      assertEquals(
          later.stream().flatMap(each -> each.ranges().stream()).toList(),
          log.ranges(start.entry(), state.entry()));
      if (random.nextInt(8) == 0) {
        // The driver restarts at that batch, and leaves the later entries behind.
        later.clear();
        logged.subList(index + 1, logged.size()).clear();
        state = loaded;
      }
    }
  }

  private static Batch change(Batch before, Random random) {
    Map<String, InputPosition> files = BatchLog.byKey(before.files());
    List<InputRange> ranges = new ArrayList<>();
    for (int left = random.nextInt(8); left > 0; left--) {
      InputPosition next = at(random.nextLong(1, 500), random.nextLong(1, 1_000));
      if (random.nextInt(3) == 0) {
        files.remove(next.fileKey());
      } else {
        files.put(next.fileKey(), next);
        ranges.add(rangeTo(next));
      }
    }
    return new Batch("", List.copyOf(files.values()), ranges);
  }

  @Test
  void tenThousandQuietFilesEnlargeNeitherTheOffsetNorTheAverageBatch() throws IOException {
    List<InputPosition> files = files(10_000);
    BatchLog.State state =
        log.append(EMPTY, files, files.stream().map(BatchLogTest::rangeTo).toList());
    assertTrue(offsetOf(state.entry()).length() < 200);
    long before = directory.bytes();
    int batches = 160;
    for (int i = 0; i < batches; i++) {
      files.set(0, at(1, 10L + i));
      state = log.append(state, files, List.of(rangeTo(files.get(0))));
    }
    assertTrue(directory.bytes() - before < batches * 4_096L);

    offsets.create("160", offsetOf(state.entry()));
    log.deleteUnused(offsets);
    assertTrue(directory.list().size() < 10, "the entries before the last full one are deleted");
    assertEquals(state, log.load(state.entry()));
  }

  @Test
  void nothingIsDeletedWhileSparkRetainsAnOffsetOfVersionOne() throws IOException {
    BatchLog.State second = log.append(log.append(EMPTY, files(1), List.of()), files(2), List.of());
    offsets.create("9", "{\"version\":1,\"files\":[]}");
    offsets.create("11", offsetOf(second.entry()));
    log.deleteUnused(offsets);
    assertEquals(2, directory.list().size());
  }

  @Test
  void aChangedOrMissingEntryIsNamed() throws IOException {
    String name = log.append(EMPTY, files(1), List.of()).entry();
    directory.texts.put(name, directory.read(name).replace(" 5 ", " 6 "));
    assertTrue(
        assertThrows(IOException.class, () -> log.load(name))
            .toString()
            .contains(name + " is damaged"));
    directory.delete(name);
    assertTrue(
        assertThrows(IOException.class, () -> log.load(name))
            .toString()
            .contains(name + " is missing"));
  }
}
