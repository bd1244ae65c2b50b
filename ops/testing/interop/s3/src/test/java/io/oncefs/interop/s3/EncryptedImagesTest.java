package io.oncefs.interop.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.Corrupt;
import io.oncefs.client.OnceFs;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.Unavailable;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compresses and encrypts logs in SeaweedFS and in stripes, with a key from a file and one from
 * Vault.
 */
@Tag("full")
class EncryptedImagesTest {
  private static final String MARKER = "GET /private/";
  private static final int APPEND_BYTES = 64 << 10;
  private static final int LOG_BYTES = 6 << 20;
  private static final List<String> KEYS = List.of("filed", "vaulted");
  private static final List<String> LOGS =
      List.of("/filed/bucket/log", "/filed/code/log", "/vaulted/bucket/log", "/vaulted/code/log");

  @TempDir private Path work;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, byte[]> contents = new LinkedHashMap<>();
  private final List<String> secrets = new ArrayList<>();
  private LiveCluster cluster;
  private SeaweedFs store;
  private Vault vault;
  private OnceFs fs;

  private static void until(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .until(condition);
  }

  /** Returns lines in the combined log format of web servers. */
  private byte[] accessLog(int bytes) {
    List<String> agents =
        List.of(
            "Mozilla/5.0 (X11; Linux x86_64; rv:133.0) Gecko/20100101 Firefox/133.0",
            "curl/8.11.0",
            "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko)"
                + " Chrome/131.0.0.0 Safari/537.36");
    StringBuilder log = new StringBuilder();
    for (long millis = 1_700_000_000_000L; log.length() < bytes; millis += random.nextInt(40)) {
      int client = random.nextInt(5_000);
      log.append(
          String.format(
              Locale.ROOT,
              "10.%d.%d.%d - - [%s] \"%sitems/%d HTTP/1.1\" %d %d"
                  + " \"https://shop.example/list?page=%d\" \"%s\"\n",
              client % 7,
              client / 250,
              client % 250,
              Instant.ofEpochSecond(millis / 1_000),
              MARKER,
              random.nextInt(100_000),
              random.nextInt(20) == 0 ? 404 : 200,
              random.nextInt(50_000),
              random.nextInt(50),
              agents.get(client % agents.size())));
    }
    return log.substring(0, bytes).getBytes(ISO_8859_1);
  }

  private void write(String path, byte[] content, int appendBytes) throws IOException {
    try (Appender writer = fs.appender(path).writer("ingest").open()) {
      for (int at = 0; at < content.length; at += appendBytes) {
        var _ =
            writer.appendAsync(
                1L + at / appendBytes,
                Arrays.copyOfRange(content, at, Math.min(content.length, at + appendBytes)));
      }
    }
    contents.put(path, content);
  }

  private List<ChunkLocation> locations(String path) throws IOException {
    return fs.locations(path, 0, Long.MAX_VALUE);
  }

  private boolean isCold(String path, String key) throws IOException {
    return locations(path).stream()
        .allMatch(each -> !each.tier().equals("replicated") && each.key().equals(key));
  }

  private void awaitEncryption() {
    contents.keySet().forEach(path -> until(() -> isCold(path, path.split("/", -1)[1])));
  }

  /** Returns what a command prints, and checks its exit code unless that is negative. */
  private String oncefs(int exit, String line) throws Exception {
    ProcessBuilder command = cluster.command(line.split(" ", -1)).redirectErrorStream(true);
    command.environment().put("VAULT_TOKEN", Vault.ROOT_TOKEN);
    Process process = command.start();
    String out = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
    assertTrue(
        process.waitFor() == exit || exit < 0,
        line + " exited with " + process.exitValue() + ": " + out);
    secrets.forEach(each -> assertFalse(out.contains(each), line + " prints a secret"));
    return out;
  }

  private String health() throws Exception {
    return oncefs(-1, "cluster health");
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void coldLogsAreSmallAndPrivate() throws Exception {
    try (SeaweedFs startedStore = new SeaweedFs(work);
        Vault startedVault = new Vault(work.resolve("vault"));
        LiveCluster started = LiveCluster.start(1, 5, false);
        OnceFs client = OnceFs.connect(started.masters())) {
      store = startedStore;
      vault = startedVault;
      cluster = started;
      fs = client;
      setUp();
      writeAndConvert();
      checkSizes();
      checkReads();
      refuseTampering();
      mirror();
      surviveOutage();
      rotateRestoreAndRetire();
      findNoSecret();
      shred();
    }
  }

  private void setUp() throws Exception {
    Path home = cluster.directory();
    Files.writeString(home.resolve("tier-credentials"), store.credentials("archive"));
    oncefs(0, "tier set archive s3://cold/oncefs --endpoint " + store.endpoint());
    oncefs(0, "key create filed");
    secrets.add(
        vault.tokenFor(Checkout.manualBlock("vault.md", "hcl").replace("/logs", "/vaulted")));
    Files.writeString(home.resolve("vault-token"), secrets.get(0) + "\r\n");
    Files.writeString(
        home.resolve("oncefs.conf"),
        "\noncefs.chunkserver.vault { address = \""
            + vault.address()
            + "\", ca-file = \""
            + vault.caFile()
            + "\" }\n",
        StandardOpenOption.APPEND);
    assertTrue(oncefs(5, "key create vaulted").contains("on chunkserver"));
    for (String each : cluster.chunkservers()) {
      cluster.kill(each);
    }
    cluster.restartKilled();
    assertTrue(oncefs(5, "key create vaulted").contains("--existing"));
    oncefs(0, "key create vaulted --existing");
  }

  /** The logs of one key first get images of format 1. */
  private void writeAndConvert() throws Exception {
    for (String each : LOGS) {
      write(each, accessLog(LOG_BYTES), APPEND_BYTES);
    }
    oncefs(0, "policy set /filed/bucket --tier archive --after 0s");
    oncefs(0, "policy set /filed/code --code 3+2 --after 0s");
    for (String each : LOGS.subList(0, 2)) {
      until(() -> isCold(each, ""));
      assertArrayEquals(contents.get(each), fs.open(each).readAllBytes());
    }
    assertTrue(objects().stream().anyMatch(each -> each.contains(MARKER)));
    assertTrue(anyFileContains("chunkserver-[^/]*/bulk/.*", MARKER));

    byte[] noise = new byte[LOG_BYTES];
    random.nextBytes(noise);
    write("/vaulted/bucket/noise", noise, APPEND_BYTES);
    write("/vaulted/bucket/tiny", accessLog(2 << 20), 200);
    for (String key : KEYS) {
      oncefs(0, "policy set /" + key + "/bucket --tier archive --compress --key " + key);
      oncefs(0, "policy set /" + key + "/code --code 3+2 --compress --key " + key);
    }
    assertTrue(
        oncefs(5, "policy set /filed/bucket --tier archive --after 1d").contains("--no-key"));
    awaitEncryption();
    until(() -> objects().size() == 4);
    assertFalse(objects().stream().anyMatch(each -> each.contains(MARKER)));
    until(() -> !anyFileContains("chunkserver-[^/]*/bulk/.*", MARKER));
  }

  private byte[] object(String key) throws Exception {
    store.request(key, "-o", work.resolve("object").toString());
    return Files.readAllBytes(work.resolve("object"));
  }

  private List<String> objects() throws Exception {
    List<String> all = new ArrayList<>();
    for (String key : store.keys()) {
      all.add(new String(object(key), ISO_8859_1));
    }
    return all;
  }

  /** A file that vanishes during the search counts as a match. */
  private boolean anyFileContains(String paths, String text) {
    try (Stream<Path> files = Files.walk(cluster.directory())) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        if (cluster.directory().relativize(each).toString().matches(paths)
            && Files.readString(each, ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException vanished) {
      return true;
    }
  }

  private long storedBytes(String path) throws IOException {
    return locations(path).stream().mapToLong(ChunkLocation::storedBytes).sum();
  }

  private void checkSizes() throws Exception {
    long inBucket = 0;
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      double ratio = (double) storedBytes(each.getKey()) / each.getValue().length;
      System.out.printf(Locale.ROOT, "%s takes %.4f of its size%n", each.getKey(), ratio);
      assertTrue(ratio < (LOGS.contains(each.getKey()) ? 0.2 : 1.01), each.getKey());
      inBucket += each.getKey().contains("/bucket/") ? storedBytes(each.getKey()) : 0;
    }
    assertEquals(objects().stream().mapToLong(String::length).sum(), inBucket);
    long stored = storedBytes(LOGS.get(0));
    assertTrue(
        oncefs(0, "du --tiers /filed/bucket -o plain")
            .contains(LOG_BYTES + "\tarchive\t/filed/bucket\t" + stored + "\tfiled"));
    assertTrue(oncefs(0, "stat -o plain " + LOGS.get(0)).contains(String.valueOf(stored)));
    until(() -> oncefs(0, "tier ls -o plain").contains(2L * LOG_BYTES + "\tfiled,vaulted"));
  }

  private void checkReads() throws Exception {
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      assertArrayEquals(each.getValue(), fs.open(each.getKey()).readAllBytes());
      try (ReadChannel file = fs.channel(each.getKey())) {
        for (int i = 0; i < 20; i++) {
          ByteBuffer read = ByteBuffer.allocate(1 + random.nextInt(400_000));
          int offset = random.nextInt(each.getValue().length);
          int count = file.read(read, offset);
          assertEquals(ByteBuffer.wrap(each.getValue(), offset, count), read.flip());
        }
      }
    }
    for (String each : LOGS) {
      try (Appender writer = fs.appender(each).writer("ingest").open()) {
        assertEquals(
            new AppendResult(6L * APPEND_BYTES, APPEND_BYTES, 7, true, false),
            writer.append(
                7, Arrays.copyOfRange(contents.get(each), 6 * APPEND_BYTES, 7 * APPEND_BYTES)));
      }
    }
  }

  /**
   * The files are not compressed, so that their objects have equal sizes and frames. No chunkserver
   * has cached them.
   */
  private void refuseTampering() throws Exception {
    List<String> before = store.keys();
    fs.mkdirs("/tampered");
    oncefs(0, "policy set /tampered --tier archive --key filed");
    List<String> paths =
        Stream.of("changed", "swapped", "cut", "replaced")
            .map(each -> "/tampered/" + each)
            .toList();
    byte[] content = accessLog(2 << 20);
    for (String each : paths) {
      fs.append(each, content);
      fs.finish(each);
    }
    paths.forEach(each -> until(() -> isCold(each, "filed")));
    List<String> keys = store.keys().stream().filter(each -> !before.contains(each)).toList();
    byte[] changed = object(keys.get(0));
    // Adding its polynomial leaves the CRC32C of the decrypted block unchanged.
    byte[] polynomial = {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05, 0x01};
    for (int i = 0; i < polynomial.length; i++) {
      changed[i] ^= polynomial[i];
    }
    int frame = (256 << 10) + 16;
    byte[] swapped = object(keys.get(1));
    byte[] first = Arrays.copyOf(swapped, frame);
    System.arraycopy(swapped, frame, swapped, 0, frame);
    System.arraycopy(first, 0, swapped, frame, frame);
    byte[] whole = object(keys.get(2));
    List<byte[]> forged =
        List.of(changed, swapped, Arrays.copyOfRange(whole, frame, whole.length), whole);
    for (int i = 0; i < paths.size(); i++) {
      store.request(
          keys.get(i), "-T", Files.write(work.resolve("object"), forged.get(i)).toString());
    }
    for (String each : paths) {
      assertThrows(Corrupt.class, () -> fs.open(each).read(), each);
    }
    until(() -> health().contains("4 damaged or missing objects"));
    fs.delete("/tampered", true);
    fs.emptyTrash("/tampered");
    until(() -> store.keys().equals(before));
  }

  private void mirror() throws Exception {
    try (LiveCluster target = LiveCluster.startSmall(false);
        OnceFs copy = target.client()) {
      Process mirror =
          target
              .command("mirror", "run", "--from", cluster.masters(), "/vaulted", "/copy")
              .redirectErrorStream(true)
              .redirectOutput(work.resolve("mirror.log").toFile())
              .start();
      try {
        for (String each : List.of("/bucket/log", "/code/log")) {
          until(() -> copy.exists("/copy" + each) && copy.length("/copy" + each) == LOG_BYTES);
          assertArrayEquals(
              contents.get("/vaulted" + each), copy.open("/copy" + each).readAllBytes());
        }
      } finally {
        mirror.destroyForcibly().waitFor();
      }
    }
  }

  private void assertUnavailable(List<String> paths) throws IOException {
    try (OnceFs impatient =
        OnceFs.builder(cluster.masters()).requestTimeout(Duration.ofSeconds(3)).connect()) {
      for (String each : paths) {
        // A chunkserver keeps a data key for some seconds.
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () -> assertThrows(Unavailable.class, () -> impatient.open(each).read()));
      }
    }
  }

  private void surviveOutage() throws Exception {
    List<String> objects = store.keys();
    Path file = cluster.directory().resolve("image-keys");
    Files.move(file, work.resolve("keys"));
    vault.signal("STOP");
    assertUnavailable(LOGS);
    for (String key : KEYS) {
      until(() -> health().contains("version 1 of the key " + key + " is unavailable"));
      fs.append("/" + key + "/bucket/log", new byte[] {'\n'});
    }
    assertFalse(health().contains("DAMAGED"));
    assertEquals(objects, store.keys());
    vault.signal("CONT");
    Files.move(work.resolve("keys"), file);
    until(() -> !health().contains("KEY_"));
    checkContents();
  }

  private void checkContents() throws IOException {
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      assertArrayEquals(each.getValue(), fs.open(each.getKey()).readNBytes(each.getValue().length));
    }
  }

  private boolean usesOnlyVersionTwo() throws Exception {
    List<String> rows = oncefs(0, "key ls -o plain").lines().toList();
    return rows.size() == 4
        && rows.stream()
            .allMatch(
                each -> each.contains("\t2\tactive\ttrue\t") || each.contains("\tfalse\t0\t"));
  }

  /** The restored masters must find the images and the versions that their backup lacks. */
  private void rotateRestoreAndRetire() throws Exception {
    String master = "master-" + cluster.masters().substring(cluster.masters().indexOf(':') + 1);
    String data = cluster.directory().resolve(master).toString();
    Path backups = cluster.directory().resolve("backups");
    oncefs(0, "metadata backup --dir " + data + " --to " + backups);
    for (String key : KEYS) {
      oncefs(0, "key rotate " + key);
      oncefs(0, "key retire " + key);
    }
    Files.readAllLines(cluster.directory().resolve("image-keys"))
        .forEach(each -> secrets.add(each.substring(each.lastIndexOf(' ') + 1)));
    until(this::usesOnlyVersionTwo);
    until(() -> objects().size() == 4);

    cluster.kill(master);
    try (Stream<Path> backup = Files.list(backups)) {
      oncefs(
          0,
          "metadata restore --yes --dir " + data + " --from " + backup.findFirst().orElseThrow());
    }
    cluster.restartKilled();
    oncefs(0, "metadata confirm --yes");
    until(this::usesOnlyVersionTwo);
    for (String key : KEYS) {
      until(() -> oncefs(-1, "key retire --erase " + key).contains("are erased"));
    }
    assertFalse(anyFileContains("image-keys", secrets.get(1)));
    assertEquals("2", vault.run("read", "-field=min_available_version", "transit/keys/vaulted"));
    checkContents();
  }

  private void findNoSecret() throws Exception {
    oncefs(0, "config print");
    for (String each : secrets) {
      until(() -> !anyFileContains("(master-|backups/|logs?/).*", each));
    }
  }

  private void shred() throws Exception {
    for (String key : KEYS) {
      oncefs(2, "key destroy " + key);
      oncefs(0, "key destroy --yes " + key);
    }
    assertFalse(anyFileContains("image-keys", secrets.get(2)));
    assertThrows(IOException.class, () -> vault.run("read", "transit/keys/vaulted"));
    try (OnceFs fresh = OnceFs.connect(cluster.masters())) {
      LOGS.forEach(each -> assertThrows(Corrupt.class, () -> fresh.open(each).read(), each));
    }
    // This client knows the locations, and a chunkserver keeps a data key for up to 10 seconds.
    for (String each : LOGS) {
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertThrows(Corrupt.class, () -> fs.open(each).read(), each));
    }
    assertTrue(health().contains("KEY_DESTROYED"));
    for (String key : KEYS) {
      fs.delete("/" + key, true);
      fs.emptyTrash("/" + key);
    }
    until(() -> store.keys().isEmpty() && !health().contains("KEY_"));
  }
}
