package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.BucketRules;
import io.oncefs.ops.gateway.store.CorsRule;
import io.oncefs.ops.gateway.store.ObjectPath;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Applies a bucket's CORS rules to the requests of web pages. */
final class CrossOrigin {
  private final String root;
  private final BucketRules rules;

  CrossOrigin(String root, BucketRules rules) {
    this.root = root;
    this.rules = rules;
  }

  static boolean isPreflight(S3Request request) {
    return request.http().getMethod().equals("OPTIONS");
  }

  /**
   * Returns the CORS headers of the response. A preflight fails unless a rule allows it. Any other
   * request then gets no such headers, so that the browser keeps the response from the page.
   */
  Map<String, String> headersFor(S3Request request) throws IOException {
    boolean preflight = isPreflight(request);
    String origin = request.header("origin");
    String method =
        preflight ? request.header("access-control-request-method") : request.http().getMethod();
    if (origin == null || method == null) {
      if (preflight) {
        throw new S3Error(
            Code.InvalidRequest,
            "A preflight request needs Origin and Access-Control-Request-Method.");
      }
      return Map.of();
    }
    List<String> requested = preflight ? requestedHeaders(request) : List.of();
    for (CorsRule each : rulesFor(request)) {
      if (each.allows(origin, method, requested)) {
        return headersOf(each, origin, requested);
      }
    }
    if (preflight) {
      throw new S3Error(
          Code.AccessForbidden,
          "No CORS rule of the bucket allows this origin, method and headers.");
    }
    return Map.of("Vary", "Origin");
  }

  private static List<String> requestedHeaders(S3Request request) {
    return Stream.of(
            request.headers().getOrDefault("access-control-request-headers", "").split(",", -1))
        .map(name -> name.strip().toLowerCase(Locale.ROOT))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  private List<CorsRule> rulesFor(S3Request request) throws IOException {
    ObjectPath bucket;
    try {
      bucket = request.bucket(root);
    } catch (S3Error noBucket) {
      return List.of();
    }
    return rules.corsRules(bucket);
  }

  private static Map<String, String> headersOf(
      CorsRule rule, String origin, List<String> requested) {
    boolean anyOrigin = rule.origins().contains("*");
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method");
    headers.put("Access-Control-Allow-Origin", anyOrigin ? "*" : origin);
    headers.put("Access-Control-Allow-Credentials", anyOrigin ? "" : "true");
    headers.put("Access-Control-Allow-Methods", String.join(", ", rule.methods()));
    headers.put("Access-Control-Allow-Headers", String.join(", ", requested));
    headers.put("Access-Control-Expose-Headers", String.join(", ", rule.exposedHeaders()));
    headers.put(
        "Access-Control-Max-Age",
        rule.maxAgeSeconds() < 0 ? "" : String.valueOf(rule.maxAgeSeconds()));
    headers.values().removeIf(String::isEmpty);
    return headers;
  }
}
