package io.oncefs.ops.sim.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.Delivery;
import io.oncefs.client.consume.ReadSettings;
import io.oncefs.client.consume.cursor.ConsumerReset;
import io.oncefs.client.consume.cursor.ConsumerSession;
import io.oncefs.client.consume.cursor.CursorSettings;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Slice;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The consumer on one cluster. It writes a line for each record to two outputs.
 *
 * @param root what precedes the paths on this cluster; empty on the source of a mirror
 */
record Pipeline(
    String root,
    Records records,
    ReadSettings settings,
    CursorSettings cursorSettings,
    Clock clock,
    Losses losses) {
  /** Too much for a small transaction. */
  private static final int LARGE_BYTES = 260 << 10;

  /** Returns the same consumer on a promoted mirror at a path. */
  Pipeline onMirror(String mirrorRoot) {
    return new Pipeline(mirrorRoot, records, settings, cursorSettings, clock, losses.copy());
  }

  String input() {
    return root + ConsumerWorkload.INPUT;
  }

  String cursor() {
    return CursorPaths.child(CursorPaths.defaultDirectory(input(), true), "copy");
  }

  List<String> outputPaths() {
    return List.of(root + ConsumerWorkload.TOP + "/out/a", root + ConsumerWorkload.TOP + "/out/b");
  }

  CompletableFuture<ConsumerSession> open(ClusterSession session) {
    return context(session)
        .thenCompose(
            context -> ConsumerSession.open(context, input(), cursor(), cursorSettings, true));
  }

  /** Does what an operator would after a lost position: renames a file back, or skips the loss. */
  CompletableFuture<?> remedy(ClusterSession session, Failure failure) {
    return Losses.renamedCopyOf(failure)
        .<CompletableFuture<?>>map(copy ->
            session.change(
                id -> new MasterRequest.Rename(id, copy.candidate(), copy.path(), false),
                MasterReply.Status.class))
        .orElseGet(() -> skipLosses(session));
  }

  private CompletableFuture<?> skipLosses(ClusterSession session) {
    return context(session)
        .thenCompose(context ->
            new ConsumerReset(
                    context, cursor(), input(), cursorSettings, new ConsumerReset.PastLosses())
                .run());
  }

  private CompletableFuture<InputContext> context(ClusterSession session) {
    return InputContext.open(session, clock, settings, losses::add);
  }

  /** Returns the outputs for some records. Empty lines pad them. */
  Map<String, Slice> outputs(List<Delivery> polled, boolean large) {
    String lines = polled.stream().map(records::copy).collect(Collectors.joining());
    Map<String, Slice> outputs = new LinkedHashMap<>();
    for (String each : outputPaths()) {
      int padding = large && outputs.isEmpty() ? LARGE_BYTES : 1;
      outputs.put(each, Slice.of((lines + "\n".repeat(padding)).getBytes(UTF_8)));
    }
    return outputs;
  }
}
