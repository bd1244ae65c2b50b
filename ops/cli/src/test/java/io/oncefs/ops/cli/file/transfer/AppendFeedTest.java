package io.oncefs.ops.cli.file.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.client.AppendResult;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AppendFeedTest {
  private static final String END = "";
  private static final String TOO_LONG = "too long";

  private final BlockingQueue<String> typed = new LinkedBlockingQueue<>();
  private final List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
  private final AppendFeed feed = AppendFeed.start(this::read, this::send);

  private byte[] read() throws IOException, CommandFailure {
    try {
      String line = typed.take();
      if (line.equals(TOO_LONG)) {
        throw new CommandFailure(ExitCode.USAGE, line);
      }
      return line.equals(END) ? null : line.getBytes(UTF_8);
    } catch (InterruptedException unexpected) {
      throw new IOException(unexpected);
    }
  }

  private CompletableFuture<AppendResult> send(byte[] each) {
    CompletableFuture<AppendResult> outcome = new CompletableFuture<>();
    appends.add(outcome);
    return outcome;
  }

  private void assertNextIs(int sent) throws IOException, CommandFailure {
    CompletableFuture<AppendResult> next = feed.next(() -> {});
    assertSame(appends.get(sent), next);
  }

  @Test
  void returnsAnOutcomeWhileTheInputBlocks() throws Exception {
    typed.add("a");
    assertNextIs(0);
    typed.add("b");
    assertNextIs(1);
    typed.add(END);
    assertNull(feed.next(() -> {}));
  }

  @Test
  void throwsAnInputErrorAfterTheEarlierOutcomes() throws Exception {
    typed.addAll(List.of("a", TOO_LONG, "b"));
    assertNextIs(0);
    assertThrows(CommandFailure.class, () -> feed.next(() -> {}));
    assertEquals(1, appends.size());
  }

  @Test
  void stoppingReturnsPendingOutcomesAndSendsNoMore() throws Exception {
    typed.addAll(List.of("a", "b"));
    assertNextIs(0);
    while (!typed.isEmpty()) {
      Thread.onSpinWait();
    }
    List<CompletableFuture<AppendResult>> rest = feed.stopSending();
    typed.addAll(List.of("c", "d"));
    assertNull(feed.next(() -> {}));
    assertEquals(1 + rest.size(), appends.size());
  }
}
