package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.testbed.TestCluster;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.ManualClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The listing of a directory's segments equals a sorted set of those of its files. */
@Tag("long")
class SegmentTreeTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(2);

  private static final List<String> LETTERS = List.of(" ", "-", ".", "0", "a", "😀");
  private static final ObjectPath BUCKET = new ObjectPath("/bucket", "");
  private static final String VIEW = "logs/.segments/";

  /** The content of each key. */
  private static final TreeMap<String, String> MODEL = new TreeMap<>(DirectoryCursor::compare);

  private static OnceFs fs;
  private static Caller caller;

  @BeforeAll
  static void fill() throws Exception {
    fs = CLUSTER.fs();
    caller = new Caller(fs, "alice", false);
    SplittableRandom random = new SplittableRandom(1);
    while (MODEL.size() < 80) {
      String key = text(random, 1 + random.nextInt(4));
      try {
        if (ObjectPath.isKey(key) && !key.endsWith("/")) {
          write(key, random.nextInt(4), random.nextInt(3));
        }
      } catch (AlreadyExists | NotADirectory conflict) {
        // The name is taken.
      }
    }
    fs.append("/bucket/logs/.put-0123456789abcdef", new byte[1]);
    fs.append("/bucket/logs/.consumers/cursor", new byte[1]);
  }

  /** Writes a chunk for each line, and trims some of them. */
  private static void write(String key, int lines, int trimmed) throws IOException {
    String path = "/bucket/logs/" + key;
    fs.create(path);
    for (int i = 0; i < lines; i++) {
      fs.seal(fs.stat(path).id());
      fs.append(path, (i + "\n").getBytes(UTF_8));
    }
    int first = Math.min(lines, trimmed);
    if (first > 0) {
      // A trim can lead to a later seal, which would rename the last segment.
      fs.seal(fs.stat(path).id());
      fs.trim(path, 2L * first);
    }
    String own = "logs/" + key + "/.segments/";
    List<String> names = listed(own, "", "", 100);
    assertEquals(lines - first, names.size());
    for (int i = first; i < lines; i++) {
      MODEL.put(VIEW + key + "/" + names.get(i - first).substring(own.length()), i + "\n");
    }
  }

  private static String text(SplittableRandom random, int length) {
    return IntStream.range(0, length)
        .mapToObj(i -> random.nextInt(4) == 0 ? "/" : LETTERS.get(random.nextInt(LETTERS.size())))
        .collect(Collectors.joining());
  }

  private static List<String> listed(String prefix, String delimiter, String after, int max)
      throws IOException {
    List<String> all = new ArrayList<>();
    for (String next = after; next != null; ) {
      Listing page = Listing.of(caller, BUCKET, prefix, delimiter, next, max, new ManualClock());
      all.addAll(page.objects().keySet());
      all.addAll(page.commonPrefixes());
      next = page.next();
      assertTrue(next == null || page.objects().size() + page.commonPrefixes().size() == max);
    }
    return all;
  }

  @Test
  void anyPrefixStartKeyAndPageSize() throws IOException {
    assertEquals(List.copyOf(MODEL.keySet()), listed(VIEW, "", "", 1));
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 100; i++) {
      String prefix = VIEW + text(random, random.nextInt(3));
      String after = (random.nextBoolean() ? prefix : VIEW) + text(random, random.nextInt(4));
      assertEquals(
          MODEL.tailMap(after, false).keySet().stream()
              .filter(key -> key.startsWith(prefix))
              .toList(),
          listed(prefix, "", after, 1 + random.nextInt(20)),
          prefix + " after " + after);
    }
  }

  private static List<String> descend(String prefix) throws IOException {
    List<String> keys = new ArrayList<>();
    for (String each : listed(prefix, "/", "", 2)) {
      keys.addAll(each.endsWith("/") ? descend(each) : List.of(each));
    }
    return keys;
  }

  @Test
  void listingLevelByLevelFindsTheSameKeys() throws IOException {
    assertEquals(List.copyOf(MODEL.keySet()), descend(VIEW));
  }

  @Test
  void eachKeyIsItsRangeOfTheFileAndCannotBeChanged() throws IOException {
    for (Map.Entry<String, String> each : MODEL.entrySet()) {
      ObjectInfo found = new ObjectStore(caller).findSegment(BUCKET.object(each.getKey()));
      try (InputStream in =
          fs.channel(found.file()).stream(
              found.segment().start(), found.segment().start() + found.size(), 1_024)) {
        assertEquals(each.getValue(), new String(in.readAllBytes(), UTF_8));
      }
      assertThrows(S3Error.class, () -> Segments.refuseChange(fs, BUCKET.object(each.getKey())));
    }
  }

  @Test
  void aRealDirectoryFailsTheListingIfItHidesLogs() throws IOException {
    fs.append("/bucket/real/app", new byte[1]);
    assertEquals(1, listed("real/.segments/app/", "", "", 10).size());
    Segments.refuseChange(fs, BUCKET.object("real/.segments/notes"));
    fs.create("/bucket/real/.segments/notes");

    assertThrows(S3Error.class, () -> listed("real/.segments/", "", "", 10));
    assertThrows(S3Error.class, () -> listed("real/.segments/app/", "", "", 10));
    fs.delete("/bucket/real/app", false);
    assertEquals(List.of("real/.segments/notes"), listed("real/.segments/", "", "", 10));
  }

  @Test
  void onlyTheListingOfOneLogMayStartAfterASegment() throws IOException {
    String key = MODEL.lastKey();

    assertThrows(S3Error.class, () -> Listing.checkStartAfter(caller, BUCKET, VIEW, key));
    Listing.checkStartAfter(caller, BUCKET, key.substring(0, key.lastIndexOf('/') + 1), key);
  }

  @Test
  void theCostOfAPageDoesNotDependOnItsPosition() throws IOException {
    for (int i = 0; i < 300; i++) {
      fs.newFile("/linear/" + (i % 2 == 0 ? "flat/" : "tree/" + i / 50 + "/") + i)
          .put(new ByteArrayInputStream(new byte[1]));
    }
    int keys = 0;
    for (String next = ""; next != null; ) {
      LongAdder cost = new LongAdder();
      Listing page =
          Listing.of(
              caller,
              new ObjectPath("/linear", ""),
              ".segments/",
              "",
              next,
              50,
              new ManualClock(),
              cost);
      assertTrue(cost.sum() <= 5 * 50, cost + " reads after " + next);
      keys += page.objects().size();
      next = page.next();
    }
    assertEquals(300, keys);
  }

  @Test
  void aSlowPageEndsEarlyAndNoKeyIsLost() throws IOException {
    for (int i = 0; i < 250; i++) {
      fs.newFile("/slow/" + i / 70 + "/" + i).put(new ByteArrayInputStream(new byte[1]));
    }
    Clock slow =
        new Clock() {
          private long nanos;

          @Override
          public long nanos() {
            nanos += TimeUnit.SECONDS.toNanos(3);
            return nanos;
          }

          @Override
          public long wallMillis() {
            return 0;
          }
        };
    ObjectPath bucket = new ObjectPath("/slow", "");
    List<Integer> sizes = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    for (String next = ""; next != null; ) {
      Listing page = Listing.of(caller, bucket, ".segments/", "", next, 1_000, slow);
      sizes.add(page.objects().size());
      keys.addAll(page.objects().keySet());
      next = page.next();
    }
    assertEquals(List.of(100, 100, 50), sizes);
    Listing whole = Listing.of(caller, bucket, ".segments/", "", "", 1_000, new ManualClock());
    assertEquals(List.copyOf(whole.objects().keySet()), keys);
  }
}
