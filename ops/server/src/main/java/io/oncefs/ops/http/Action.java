package io.oncefs.ops.http;

import java.util.Map;

/**
 * Handles a POST to one path. It may wait a few seconds for other machines, but not until a long
 * change completes.
 */
@FunctionalInterface
public interface Action {
  /**
   * Performs the action.
   *
   * @param query the query parameters
   * @throws IllegalArgumentException if they are invalid
   */
  HttpResponse post(Map<String, String> query) throws InterruptedException;
}
