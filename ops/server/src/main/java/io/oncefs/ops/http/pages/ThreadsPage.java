package io.oncefs.ops.http.pages;

import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Map;

/** Serves a dump of all threads. */
final class ThreadsPage implements Page {
  @Override
  public HttpResponse get(Map<String, String> query) {
    StringBuilder text = new StringBuilder();
    // Held locks are omitted, because finding them makes the JVM stop all threads and walk the
    // heap.
    for (ThreadInfo each : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      text.append('"')
          .append(each.getThreadName())
          .append("\" ")
          .append(each.getThreadState())
          .append('\n');
      if (each.getLockName() != null) {
        text.append("    waits for ").append(each.getLockName()).append('\n');
      }
      for (StackTraceElement frame : each.getStackTrace()) {
        text.append("    at ").append(frame).append('\n');
      }
      text.append('\n');
    }
    return HttpResponse.text(200, text.toString());
  }
}
