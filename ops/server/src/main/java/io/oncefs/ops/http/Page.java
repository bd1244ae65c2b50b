package io.oncefs.ops.http;

import io.oncefs.protocol.CallContext;
import java.util.Map;

/**
 * Handles a GET of one path. All pages share a few threads, so a page that calls another machine
 * must limit both its wait and its concurrency.
 */
@FunctionalInterface
public interface Page {
  /**
   * Returns the current content.
   *
   * @param query the query parameters; one without a value maps to the empty string
   */
  HttpResponse get(Map<String, String> query);

  /** Returns the current content of a page that depends on the caller. */
  default HttpResponse get(Map<String, String> query, CallContext caller) {
    return get(query);
  }
}
