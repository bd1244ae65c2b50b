package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.StreamClient.header;
import static io.oncefs.ops.gateway.StreamClient.offsetOf;
import static io.oncefs.ops.gateway.StreamClient.producer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.common.Limits;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.stream.Streams;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.ops.testbed.TestCluster;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams through two gateways of a plaintext cluster, beside the Java client. */
class StreamsTest {
  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(2);

  private static final String TEXT = "Content-Type: text/plain";
  private static final String JSON = "Content-Type: application/json";
  private static final String CLOSE = "Stream-Closed: true";

  private static final List<Gateway> GATEWAYS = new ArrayList<>();
  private static StreamClient a;
  private static StreamClient b;
  private static OnceFs fs;

  @BeforeAll
  static void start() throws Exception {
    fs = CLUSTER.fs();
    for (int i = 0; i < 2; i++) {
      GATEWAYS.add(SdkClients.startGateway(CLUSTER.masters(), TlsSettings.PLAINTEXT));
    }
    a = new StreamClient(GATEWAYS.get(0));
    b = new StreamClient(GATEWAYS.get(1));
  }

  @AfterAll
  static void stop() {
    GATEWAYS.forEach(Gateway::close);
  }

  /** One stream as the protocol describes it. */
  private static final class Model {
    final StringBuilder content = new StringBuilder();
    final Map<String, int[]> producers = new HashMap<>();

    /** The position of each offset that is still valid. */
    final Map<String, Integer> offsets = new HashMap<>();

    /** The body of each stored request, by its producer, epoch and sequence. */
    final Map<List<?>, String> bodies = new HashMap<>();

    String lastSeq = "";
    boolean closed;

    /** Applies an append, and returns its status. The id and the Stream-Seq may be null. */
    int append(String id, int epoch, int seq, String streamSeq, String body, boolean close) {
      int[] last = id == null ? null : producers.get(id);
      if (last != null && epoch < last[0]) {
        return 403;
      } else if (last != null && epoch == last[0] && seq <= last[1]) {
        boolean repeatsClose = close && seq == last[1];
        if (!(repeatsClose && closed) && !body.equals(bodies.get(List.of(id, epoch, seq)))) {
          return 409;
        }
        closed |= repeatsClose;
        return 204;
      } else if (closed) {
        return 409;
      } else if (id != null && seq != (last != null && epoch == last[0] ? last[1] + 1 : 0)) {
        return last != null && epoch > last[0] ? 400 : 409;
      } else if (streamSeq != null && streamSeq.compareTo(lastSeq) <= 0) {
        return 409;
      }
      lastSeq = streamSeq == null ? lastSeq : streamSeq;
      producers.put(id, new int[] {epoch, seq});
      bodies.put(List.of(String.valueOf(id), epoch, seq), body);
      content.append(body);
      closed = close;
      return id == null ? 204 : 200;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void randomRequestsAgreeWithTheModel(int seed) throws Exception {
    Random random = new Random(seed);
    String path = "/model/" + seed;
    List<String> offsets = new ArrayList<>();
    Set<Integer> statuses = new TreeSet<>();
    Model model = new Model();
    assertEquals(201, a.status("PUT", path, "", TEXT));
    for (int step = 0; step < 200; step++) {
      StreamClient gateway = random.nextBoolean() ? a : b;
      int choice = random.nextInt(100);
      if (choice < 55) {
        statuses.add(appendAtRandom(gateway, path, model, random, step));
      } else if (choice < 60 && !model.closed) {
        fs.append(path, ("java" + step).getBytes(UTF_8));
        model.content.append("java").append(step);
      } else if (choice < 65 && !model.closed) {
        int length = random.nextInt(model.content.length() + 1);
        fs.truncate(path, length);
        model.content.setLength(length);
        // Their records may have been freed, so a repeat of them has no certain answer.
        model.bodies.clear();
        model.offsets.values().removeIf(position -> position > length);
      } else if (choice < 70 && (model.closed || random.nextInt(4) == 0)) {
        assertEquals(204, gateway.status("DELETE", path, ""));
        assertEquals(201, gateway.status("PUT", path, "", TEXT));
        // This makes the Java client look the path up again.
        fs.rename(path, path + "-moved");
        fs.rename(path + "-moved", path);
        model = new Model();
      } else {
        String offset =
            offsets.isEmpty() || random.nextInt(4) == 0
                ? "-1"
                : offsets.get(Math.max(0, offsets.size() - 1 - random.nextInt(6)));
        Integer position = offset.equals("-1") ? Integer.valueOf(0) : model.offsets.get(offset);
        HttpResponse<String> read = gateway.get(path + "?offset=" + offset);
        assertEquals(position == null ? 410 : 200, read.statusCode(), "step " + step);
        statuses.add(read.statusCode());
        if (position != null) {
          assertEquals(model.content.substring(position), read.body(), "step " + step);
          assertEquals(model.closed ? "true" : "", header(read, "Stream-Closed"));
          offsets.add(offsetOf(read));
          model.offsets.put(offsetOf(read), model.content.length());
        }
      }
    }
    assertEquals(model.content.toString(), CLUSTER.read(path));
    assertTrue(statuses.containsAll(Set.of(200, 204, 403, 409, 410)), statuses.toString());
  }

  private static int appendAtRandom(
      StreamClient gateway, String path, Model model, Random random, int step) {
    String id = random.nextInt(5) == 0 ? null : "p" + random.nextInt(2);
    int[] last = model.producers.getOrDefault(id, new int[] {1, -1});
    int epoch = Math.max(0, last[0] + (random.nextInt(4) == 0 ? random.nextInt(3) - 1 : 0));
    int seq =
        random.nextInt(15) == 0
            ? last[1] + 2
            : epoch > last[0]
                ? 0
                : Math.max(0, last[1] + 1 - random.nextInt(4) / 2 * random.nextInt(3));
    String streamSeq =
        random.nextInt(4) == 0
            ? String.format(Locale.ROOT, "%04d", step + random.nextInt(30))
            : null;
    boolean close = random.nextInt(epoch == last[0] && seq < last[1] ? 2 : 40) == 0;
    String[] headers =
        Stream.of(TEXT, close ? CLOSE : null, streamSeq == null ? null : "Stream-Seq: " + streamSeq)
            .filter(Objects::nonNull)
            .toArray(String[]::new);
    String fresh = "<" + step + ">";
    String body =
        random.nextInt(4) == 0
            ? fresh
            : model.bodies.getOrDefault(List.of(String.valueOf(id), epoch, seq), fresh);
    HttpResponse<String> response =
        gateway.send("POST", path, body, id == null ? headers : producer(id, epoch, seq, headers));
    assertEquals(
        model.append(id, epoch, seq, streamSeq, body, close),
        response.statusCode(),
        "step " + step + ": " + response.body());
    return response.statusCode();
  }

  @Test
  void aProducerThatRestartsAtZeroIsRefused() throws Exception {
    a.send("PUT", "/restart", "", JSON);
    for (int seq = 0; seq < 3; seq++) {
      assertEquals(
          200, a.status("POST", "/restart", "{\"n\": " + seq + "}", producer("web", 0, seq, JSON)));
      fs.seal(fs.stat("/restart").id());
    }
    for (int seq = 0; seq < 3; seq++) {
      assertEquals(
          204, b.status("POST", "/restart", "{\"n\":" + seq + "}", producer("web", 0, seq, JSON)));
      assertEquals(
          409, b.status("POST", "/restart", "{\"n\":7}", producer("web", 0, seq, JSON, CLOSE)));
    }
    assertFalse(fs.stat("/restart").finished());
  }

  @Test
  void aRepeatedPutNeedsTheSameBody() {
    assertEquals(201, a.status("PUT", "/put", "[1, 2]", JSON));
    assertEquals(204, a.status("POST", "/put", "3", JSON));
    assertEquals(200, b.status("PUT", "/put", "[1,2]", JSON));
    assertEquals(200, b.status("PUT", "/put", "", JSON));
    assertEquals(409, b.status("PUT", "/put", "[4]", JSON));

    String fork = "Stream-Forked-From: /put";
    assertEquals(201, a.status("PUT", "/put-fork", "5", JSON, fork));
    assertEquals(200, b.status("PUT", "/put-fork", "5", JSON, fork));
    assertEquals(409, b.status("PUT", "/put-fork", "1", JSON, fork));
  }

  @Test
  void aReinstatedStreamKeepsItsProducersButAForkOfTheSnapshotDoesNot() throws Exception {
    a.send("PUT", "/saved/s", "", TEXT);
    assertEquals(200, a.status("POST", "/saved/s", "one", producer("web", 0, 0, TEXT)));
    fs.createSnapshot("/saved", "/saved-monday");
    fs.clone("/saved-monday/s", "/saved/back");
    assertEquals(
        201, a.status("PUT", "/saved/fork", "", TEXT, "Stream-Forked-From: /saved-monday/s"));

    assertEquals(204, a.status("POST", "/saved/back", "one", producer("web", 0, 0, TEXT)));
    assertEquals(200, a.status("POST", "/saved/fork", "two", producer("web", 0, 0, TEXT)));
    assertEquals(3, fs.list("/saved").size());
  }

  @Test
  void aStreamThatWasOnlyAppendedToHasTheOffsetsOfEarlierReleases() throws Exception {
    String offset = offsetOf(a.send("PUT", "/released", "abc", TEXT));

    assertEquals(
        String.format(Locale.ROOT, "%016x_%08x%016x", fs.stat("/released").id(), 0, 3), offset);
  }

  @Test
  void theInitialBodyDoesNotEndARecord() throws Exception {
    assertEquals(201, a.status("PUT", "/initial", "half a li", TEXT));

    assertEquals(Map.of(), fs.attributeOfEach(List.of("/initial"), RecordEnds.ATTRIBUTE));
  }

  @Test
  void gatewaysThatRaceKeepTheOrderOfStreamSeq() {
    assertEquals(201, a.status("PUT", "/race", "", TEXT));
    // Both gateways get every value.
    List<CompletableFuture<HttpResponse<Void>>> sent =
        IntStream.range(20, 60)
            .mapToObj(i ->
                (i % 2 == 0 ? a : b)
                    .start(
                        "POST",
                        "/race",
                        i / 2 + "\n",
                        HttpResponse.BodyHandlers.discarding(),
                        TEXT,
                        "Stream-Seq: " + i / 2))
            .toList();
    long accepted = sent.stream().filter(each -> each.join().statusCode() == 204).count();
    List<String> stored = a.get("/race").body().lines().toList();
    assertEquals(List.copyOf(new TreeSet<>(stored)), stored);
    assertEquals(accepted, stored.size());
    assertTrue(stored.contains("29"));
  }

  /** The pieces of a response end at arbitrary bytes, and so do the appends. */
  @Test
  void eventsReproduceTextThatIsAppendedInRandomParts() throws Exception {
    Random random = new Random(1);
    List<String> alphabet = List.of("a", " ", "\n", "ö", "€", "😀", "data:", ":");
    String text =
        random
            .ints(3_000, 0, alphabet.size())
            .mapToObj(alphabet::get)
            .collect(Collectors.joining());
    byte[] bytes = text.getBytes(UTF_8);
    assertEquals(201, a.status("PUT", "/text", "", TEXT));
    CompletableFuture<String> read = CompletableFuture.supplyAsync(() -> readEvents(b, "/text"));
    for (int at = 0; at < bytes.length; ) {
      int end = Math.min(bytes.length, at + 1 + random.nextInt(100));
      fs.append("/text", Arrays.copyOfRange(bytes, at, end));
      at = end;
    }
    fs.finish("/text");
    assertEquals(text, read.get());
  }

  /** Reads events as a browser does, until the stream is closed. */
  private static String readEvents(StreamClient gateway, String path) {
    StringBuilder text = new StringBuilder();
    String control = "{\"streamNextOffset\":\"-1\"";
    while (!control.contains("streamClosed")) {
      for (String event :
          gateway
              .get(path + "?live=sse&offset=" + control.split("\"", -1)[3])
              .body()
              .split("\n\n", -1)) {
        String data =
            event
                .lines()
                .skip(1)
                .map(line -> line.replaceFirst("^data: ?", ""))
                .collect(Collectors.joining("\n"));
        if (event.startsWith("event: data")) {
          text.append(data);
        } else if (!event.isEmpty()) {
          control = data;
        }
      }
    }
    return text.toString();
  }

  @Test
  void aJsonStreamDeliversTheWholeLinesOfOtherWriters() throws Exception {
    String large = "\"" + "x".repeat(3 << 20) + "\"";
    assertEquals(201, a.status("PUT", "/lines", "[{\"a\": 1.10}, 2]", JSON));
    fs.append("/lines", "\uFEFF[3]\r\n\nnot \"json\"\n{\"half\":".getBytes(UTF_8));
    HttpResponse<String> first = b.get("/lines");
    assertEquals("[{\"a\":1.10},2,[3],\"not \\\"json\\\"\"]", first.body());
    CompletableFuture<HttpResponse<String>> poll =
        b.start(
            "GET",
            "/lines?live=long-poll&offset=" + offsetOf(first),
            "",
            HttpResponse.BodyHandlers.ofString());
    fs.append("/lines", "4}\n".getBytes(UTF_8));
    assertEquals("[{\"half\":4}]", poll.get().body());
    assertEquals(204, a.status("POST", "/lines", large, JSON));
    assertEquals("[" + large + "]", b.get("/lines?offset=" + offsetOf(poll.get())).body());
  }

  @Test
  void aWaitingReaderLearnsOfADeletionAndOfACut() throws Exception {
    for (boolean cut : List.of(true, false)) {
      String path = "/waiting/" + cut;
      String end = offsetOf(a.send("PUT", path, "abc", TEXT));
      CompletableFuture<HttpResponse<Void>> poll =
          b.start(
              "GET",
              path + "?live=long-poll&offset=" + end,
              "",
              HttpResponse.BodyHandlers.discarding());
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> liveReaders() == 1);
      if (cut) {
        fs.truncate(path, 1);
        fs.append(path, "other bytes".getBytes(UTF_8));
      } else {
        fs.delete(path, false);
      }
      assertEquals(cut ? 410 : 404, poll.get().statusCode());
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> liveReaders() == 0);
    }
  }

  private static int liveReaders() {
    return (Integer) GATEWAYS.get(1).metrics().getGauges().get("gateway.live-readers").getValue();
  }

  @Test
  void anExpiredStreamIsDeletedWithoutARequestButItsCopiesStay() throws Exception {
    assertEquals(201, a.status("PUT", "/expiring/s", "kept", TEXT, "Stream-TTL: 1000"));
    assertEquals(201, a.status("PUT", "/expiring/short", "", TEXT, "Stream-TTL: 0"));
    fs.setAttribute("/expiring/s", "stream.ttl", "0".getBytes(UTF_8));
    fs.createSnapshot("/expiring", "/frozen");
    fs.clone("/expiring/s", "/backup");
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !fs.exists("/expiring/short"));
    assertEquals(404, b.get("/expiring/s").statusCode());
    assertEquals("kept", b.get("/backup").body());
    assertEquals("kept", b.get("/frozen/s").body());
    assertEquals(409, b.status("POST", "/frozen/s", "x", producer("p", 0, 0, TEXT)));
  }

  @Test
  void aDateThatJumpsAheadEndsNoTimeToLive() throws Exception {
    assertEquals(201, a.status("PUT", "/jump/week", "kept", TEXT, "Stream-TTL: 604800"));
    Clock real = new RealHost(new HaltOnFault()).clock();
    Clock ahead =
        new Clock() {
          @Override
          public long nanos() {
            return real.nanos();
          }

          @Override
          public long wallMillis() {
            return real.wallMillis() + Duration.ofDays(30).toMillis();
          }
        };
    Caller caller = new Caller(fs, "anonymous", false);

    new Streams(ahead).open(caller, "/jump/week");
    assertEquals("kept", b.get("/jump/week").body());

    // Without the recorded cluster time, as from an older gateway, the date decides.
    fs.removeAttribute("/jump/week", "stream.clock");
    assertThrows(NotFound.class, () -> new Streams(ahead).open(caller, "/jump/week"));
  }

  @Test
  void aFullQuotaRefusesNewRecordsAndStillAnswersRetries() throws Exception {
    fs.mkdirs("/limited");
    fs.setQuota("/limited", QuotaInfo.UNLIMITED, 200_000);
    assertEquals(201, a.status("PUT", "/limited/s", "", TEXT));
    String body = "x".repeat(60_000);
    int seq = 0;
    int status;
    while ((status = a.status("POST", "/limited/s", body, producer("p", 0, seq, TEXT))) == 200) {
      seq++;
    }
    assertEquals(413, status);
    assertEquals(204, b.status("POST", "/limited/s", body, producer("p", 0, seq - 1, TEXT)));
    assertEquals(60_000L * seq, fs.length("/limited/s"));
  }

  @Test
  void aGatewayDeletesTheExpiredStreamsThatAnotherHasWritten() throws Exception {
    for (String name : List.of("expired", "valid", "deleted")) {
      assertEquals(201, a.status("PUT", "/swept/" + name, "x", TEXT, "Stream-TTL: 1000"));
    }
    String deleted = fs.stat("/swept/deleted").id() + ".";
    fs.delete("/swept/deleted", false);
    fs.setAttribute("/swept/expired", "stream.ttl", "0".getBytes(UTF_8));

    GATEWAYS.add(SdkClients.startGateway(CLUSTER.masters(), TlsSettings.PLAINTEXT));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            !fs.exists("/swept/expired")
                && fs.list("/.s3/expiring").stream()
                    .noneMatch(each -> each.name().startsWith(deleted)));
    assertEquals(List.of("valid"), fs.list("/swept").stream().map(FileInfo::name).toList());
  }

  @Test
  void aLiveReaderBeyondTheLimitIsToldToComeBack() throws Exception {
    String live = "/crowded?live=long-poll&offset=" + offsetOf(a.send("PUT", "/crowded", "", TEXT));
    GatewaySettings settings =
        GatewaySettings.onLoopback(
            CLUSTER.masters(), TlsSettings.PLAINTEXT, new Ports().freeRange(3));
    try (Gateway small =
        GatewayProvider.start(settings, "", new AdminGuard("", caller -> false), 1)) {
      StreamClient client = new StreamClient(small);
      CompletableFuture<HttpResponse<String>> first =
          client.start("GET", live, "", HttpResponse.BodyHandlers.ofString());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> small.metrics().getGauges().get("gateway.live-readers").getValue().equals(1));

      HttpResponse<String> refused = client.get(live);
      assertEquals(
          List.of(429, "1"), List.of(refused.statusCode(), header(refused, "Retry-After")));
      assertEquals(200, client.get("/crowded").statusCode());
      assertEquals(204, client.status("POST", "/crowded", "x", TEXT));
      assertEquals("x", first.get().body());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> client.get(live).body().equals("x"));
    }
  }

  @Test
  void aFailedAppendOfAProducerDoesNotUseUpItsStreamSeq() throws Exception {
    String path = "/unused/s";
    assertEquals(201, a.status("PUT", path, "", TEXT));
    fs.setQuota("/unused", QuotaInfo.UNLIMITED, 200_000);
    String tooLarge = "x".repeat(300_000);
    assertEquals(200, a.status("POST", path, "1", producer("p", 0, 0, TEXT, "Stream-Seq: 1")));
    assertEquals(413, a.status("POST", path, tooLarge, producer("p", 0, 1, TEXT, "Stream-Seq: 3")));

    assertEquals(409, b.status("POST", path, "-", producer("p", 1, 0, TEXT, "Stream-Seq: 1")));
    assertEquals(200, b.status("POST", path, "2", producer("p", 1, 0, TEXT, "Stream-Seq: 2")));
    assertEquals(409, b.status("POST", path, "-", TEXT, "Stream-Seq: 2"));
    assertEquals(204, b.status("POST", path, "3", TEXT, "Stream-Seq: 3"));

    // Another writer waits until the failed request can no longer be in flight.
    assertEquals(413, a.status("POST", path, tooLarge, producer("p", 1, 1, TEXT, "Stream-Seq: 4")));
    assertEquals(409, b.status("POST", path, "-", TEXT, "Stream-Seq: 3"));
    assertEquals(503, b.status("POST", path, "4", TEXT, "Stream-Seq: 4"));
    String reservation = new String(fs.attributes(path).get("stream.seq./reserved"), UTF_8);
    fs.setAttribute(
        path, "stream.seq./reserved", reservation.replaceFirst("\\d+\n", "0\n").getBytes(UTF_8));
    assertEquals(204, b.status("POST", path, "4", TEXT, "Stream-Seq: 4"));
    assertEquals(409, a.status("POST", path, "-", producer("p", 1, 1, TEXT, "Stream-Seq: 4")));
    assertEquals("1234", CLUSTER.read(path));
  }

  /**
   * A restore of the masters leaves a file like this one: with a new revision, and older
   * attributes.
   */
  @Test
  void aStreamSeqThatWasLostMustBeNamedAgain() throws Exception {
    assertEquals(201, a.status("PUT", "/lost", "-", TEXT));
    fs.truncate("/lost", 0);
    assertEquals(204, a.status("POST", "/lost", "1", TEXT, "Stream-Seq: 1"));
    String name =
        fs.attributes("/lost").keySet().stream()
            .filter(each -> each.startsWith("stream.seq."))
            .findAny()
            .orElseThrow();
    fs.removeAttribute("/lost", name);

    HttpResponse<String> retry = b.send("POST", "/lost", "1", TEXT, "Stream-Seq: 1");
    assertEquals(410, retry.statusCode());
    assertTrue(retry.body().contains("oncefs attr set /lost " + name + " VALUE"), retry.body());
    CLUSTER.exits(0, "attr", "set", "/lost", name, "1");
    assertEquals(409, b.status("POST", "/lost", "1", TEXT, "Stream-Seq: 1"));
    assertEquals(204, b.status("POST", "/lost", "2", TEXT, "Stream-Seq: 2"));
  }

  @Test
  void badRequestsAreRefusedAndChangeNothing() throws Exception {
    assertEquals(
        201, a.status("PUT", "/bad/gr%C3%B6%C3%9Fe+1", "<script>", "Content-Type: text/html"));
    String path = "/bad/gr%C3%B6%C3%9Fe+1";
    String html = "Content-Type: text/html";
    assertEquals(403, a.status("POST", path, "x", html, "Origin: http://site.example"));
    assertEquals(
        "",
        header(
            a.send("OPTIONS", path, "", "Origin: http://site.example"),
            "Access-Control-Allow-Origin"));
    assertEquals(413, a.status("POST", path, "x".repeat(Limits.RECORD_BYTES_MAX + 1), html));
    assertEquals(415, a.status("POST", path, "x", html, "Content-Encoding: gzip"));
    assertEquals(400, a.status("POST", path, "x", producer("p", 1L << 31, 0, html)));
    assertEquals(400, a.status("POST", path, "x", producer("p".repeat(129), 0, 0, html)));
    assertEquals(405, a.status("PATCH", path, "x"));
    assertEquals(409, a.status("PUT", "/bad", ""));
    assertEquals(409, a.status("PUT", path + "/below", ""));
    assertEquals(404, a.status("DELETE", "/bad", ""));
    for (String reserved : List.of("/.s3/keys/k", "/%2Es3/keys", "/.s3%2Fkeys")) {
      assertEquals(403, a.status("PUT", reserved, ""), reserved);
      assertEquals(403, a.status("PUT", "/bad/fork", "", "Stream-Forked-From: " + reserved));
    }
    for (String malformed :
        List.of("/", "/bad/", "/bad/../.s3/k", "/bad/%2e%2e/k", "/bad/%FF", "/bad/a%0Ab")) {
      assertEquals(400, a.status("PUT", malformed, ""), malformed);
    }
    HttpResponse<String> read = a.get(path);
    assertEquals("<script>", read.body());
    assertEquals("attachment", header(read, "Content-Disposition"));
    assertTrue(header(read, "Content-Security-Policy").startsWith("sandbox;"));
    assertEquals(List.of("größe+1"), fs.list("/bad").stream().map(FileInfo::name).toList());
  }

  /** Returns the text of the data events, as a browser joins their lines. */
  private static String textOf(String events) {
    return Stream.of(events.split("\n\n", -1))
        .filter(each -> each.startsWith("event: data"))
        .map(each ->
            each.lines()
                .filter(line -> line.startsWith("data:"))
                .map(line -> line.replaceFirst("^data: ?", ""))
                .collect(Collectors.joining("\n")))
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1", "windows-1252"})
  void textArrivesTheSameWhereverItsAppendsEnd(String charset) throws Exception {
    Random random = new Random(1);
    String path = "/charsets/" + charset;
    String text =
        random
            .ints(200, 0, 7)
            .mapToObj(at -> "\r\r\n a\u00e9\u00c3".substring(at, at + 1))
            .collect(Collectors.joining());
    byte[] bytes = text.getBytes(Charset.forName(charset));
    assertEquals(201, a.status("PUT", path, "", TEXT + "; charset=" + charset));
    StringBuilder resumed = new StringBuilder();
    String id = "-1";
    for (int at = 0; at < bytes.length; ) {
      int end = Math.min(bytes.length, at + 1 + random.nextInt(12));
      fs.append(path, Arrays.copyOfRange(bytes, at, end));
      at = end;
      try (Stream<String> lines =
          b.start(
                  "GET",
                  path + "?offset=-1&live=sse",
                  "",
                  HttpResponse.BodyHandlers.ofLines(),
                  "Last-Event-ID: " + id)
              .join()
              .body()) {
        String events =
            lines
                .takeWhile(line -> !line.contains("streamNextOffset"))
                .collect(Collectors.joining("\n"));
        resumed.append(textOf(events));
        id =
            events
                .lines()
                .filter(line -> line.startsWith("id: "))
                .map(line -> line.substring(4))
                .findFirst()
                .orElse(id);
      }
    }
    fs.finish(path);
    String last = b.send("GET", path + "?offset=-1&live=sse", "", "Last-Event-ID: " + id).body();
    String whole = a.get(path + "?offset=-1&live=sse").body();
    assertEquals(text.replaceAll("\r\n?", "\n"), resumed + textOf(last));
    assertEquals(text.replaceAll("\r\n?", "\n"), textOf(whole));
    assertFalse(whole.contains("id: "));
    assertEquals(
        204,
        a.status(
            "GET", path + "?offset=-1&live=sse", "", "Last-Event-ID: " + offsetOf(a.get(path))));
  }

  @Test
  void textInAnotherMultiByteCharacterSetIsSentAsBase64() {
    assertEquals(201, a.status("PUT", "/charsets/wide", "ab", TEXT + "; charset=utf-16", CLOSE));
    HttpResponse<String> events = a.get("/charsets/wide?offset=-1&live=sse");
    assertEquals("base64", header(events, "Stream-SSE-Data-Encoding"));
    assertEquals("YWI=", textOf(events.body()));
  }
}
