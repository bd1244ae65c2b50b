package io.oncefs.ops.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a server says about its build. All fields but the address are null if it does not answer.
 *
 * @param http the address of its admin HTTP
 * @param masterFormat the newest master format, and so the newest feature level, that it supports
 * @param featureLevel the cluster's level; only a master reports it
 */
public record ServerVersion(
    String http,
    @Nullable String kind,
    @Nullable String version,
    @Nullable String commit,
    @Nullable Integer masterFormat,
    @Nullable Integer chunkStoreFormat,
    @Nullable Integer featureLevel) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Reads the reply to {@link Route#VERSION}. */
  public static ServerVersion of(String http, JsonNode reply) {
    return new ServerVersion(
        http,
        reply.path("kind").textValue(),
        reply.path("version").textValue(),
        reply.path("commit").textValue(),
        number(reply.path("masterFormat")),
        number(reply.path("chunkStoreFormat")),
        number(reply.path("featureLevel")));
  }

  /** Describes this process. */
  public static ServerVersion local(String name) {
    return new ServerVersion(
        name,
        null,
        BuildVersion.current(),
        BuildVersion.commit(),
        BuildVersion.MASTER_FORMAT,
        BuildVersion.CHUNK_STORE_FORMAT,
        null);
  }

  /** Asks all these admin ports at once, and returns one entry for each distinct one. */
  public static List<ServerVersion> collect(AdminClient client, List<String> addresses) {
    List<String> distinct = addresses.stream().filter(each -> !each.isEmpty()).distinct().toList();
    Map<String, AdminClient.Reply> replies = client.getAll(distinct, Route.VERSION.path(), TIMEOUT);
    return distinct.stream().map(each -> of(each, parse(replies.get(each)))).toList();
  }

  private static JsonNode parse(AdminClient.@Nullable Reply reply) {
    try {
      return reply == null ? MissingNode.getInstance() : reply.json();
    } catch (IOException notJson) {
      return MissingNode.getInstance();
    }
  }

  private static @Nullable Integer number(JsonNode field) {
    return field.isInt() ? Integer.valueOf(field.intValue()) : null;
  }

  /** Returns the version, followed by the commit and formats if the server reported them. */
  public String describe() {
    return commit == null
        ? String.valueOf(version)
        : version
            + " (commit "
            + commit
            + ", master format "
            + masterFormat
            + ", chunk store format "
            + chunkStoreFormat
            + ")";
  }
}
