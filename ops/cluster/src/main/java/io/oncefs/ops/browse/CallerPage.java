package io.oncefs.ops.browse;

import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.CallContext;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A page that reads the file system as its caller, for a limited number of callers at a time. */
abstract class CallerPage implements Page {
  private static final int REQUESTS_MAX = 4;
  private static final long QUEUE_SECONDS = 3;

  private final MasterView master;
  private final Semaphore permits = new Semaphore(REQUESTS_MAX, true);

  CallerPage(MasterView master) {
    this.master = master;
  }

  abstract HttpResponse answer(Map<String, String> query, CallerSession session) throws PageFailure;

  @Override
  public final HttpResponse get(Map<String, String> query) {
    return get(query, new CallContext("anonymous", Set.of()));
  }

  @Override
  public final HttpResponse get(Map<String, String> query, CallContext caller) {
    try {
      if (!permits.tryAcquire(QUEUE_SECONDS, TimeUnit.SECONDS)) {
        return HttpResponse.failure(503, "BUSY", "too many such requests are running; try again");
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return HttpResponse.failure(503, "CLOSING", "this server is shutting down");
    }
    try (CallerSession session = new CallerSession(master, caller)) {
      return answer(query, session);
    } catch (PageFailure failure) {
      return failure.response();
    } catch (IllegalArgumentException malformed) {
      return HttpResponse.failure(400, "INVALID", String.valueOf(malformed.getMessage()));
    } finally {
      permits.release();
    }
  }

  /** Returns a parameter that is a whole number, or the default if it is absent. */
  static long number(Map<String, String> query, String name, long absent) throws PageFailure {
    String text = query.get(name);
    if (text != null && !text.matches("[0-9]{1,18}")) {
      throw new PageFailure(400, "INVALID", name + " must be a whole number of at most 18 digits");
    }
    return text == null ? absent : Long.parseLong(text);
  }
}
