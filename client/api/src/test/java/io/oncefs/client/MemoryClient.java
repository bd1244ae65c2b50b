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

/**
 * Gives each test its own client, on real threads and an in-memory cluster, and closes it
 * afterwards.
 */
final class MemoryClient implements AfterEachCallback {
  /**
   * The first file that a test creates. The masters report the chunks of all others as not found.
   */
  static final String LOG = "/logs/app.log";

  /**
   * No request is lost here. The timeout is long, because a retry would be reported as a duplicate.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  final FakeCluster cluster = new FakeCluster();
  final DirectCalls calls = new DirectCalls(cluster::chunkServer, this::master);

  final OnceFs fs = calls.connect(TIMEOUT, SessionEvents.NONE);

  private MasterReply master(MasterRequest request) {
    return request instanceof MasterRequest.ListChunks list && !list.file().equals(new FileId(1))
        ? new MasterReply.Failed(MasterReply.Failed.Code.NOT_FOUND, "no such file: " + list.file())
        : cluster.master(request);
  }

  /** Returns the file's content. */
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
