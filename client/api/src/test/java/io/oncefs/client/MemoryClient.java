package io.oncefs.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.session.FakeCluster;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.common.FileId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.time.Duration;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A client on real threads, over a cluster in memory; each test has its own, closed behind it. */
final class MemoryClient implements AfterEachCallback {
  /** The first file that a test creates, which alone has chunks; of every other nothing is left. */
  static final String LOG = "/logs/app.log";

  /** Nothing is lost here: a request that is asked again after a pause would be a duplicate. */
  static final Duration PATIENCE = Duration.ofSeconds(20);

  final FakeCluster cluster = new FakeCluster();
  final DirectCalls calls = new DirectCalls(cluster::chunkServer, this::master);

  final OnceFs fs = calls.connect(PATIENCE, SessionEvents.NONE);

  private MasterReply master(MasterRequest request) {
    return request instanceof MasterRequest.ListChunks list && !list.file().equals(new FileId(1))
        ? new MasterReply.Failed(MasterReply.Failed.Code.NOT_FOUND, "no such file: " + list.file())
        : cluster.master(request);
  }

  /** What was appended to the file. */
  String content() {
    return new String(cluster.content(), UTF_8);
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    fs.close();
  }
}
