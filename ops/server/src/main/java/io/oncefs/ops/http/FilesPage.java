package io.oncefs.ops.http;

import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lists one page of a directory as the caller, so that the master checks the permissions. */
final class FilesPage implements Page {
  private static final int ENTRIES_MAX = 200;
  private static final int TIMEOUT_SECONDS = 3;

  private final MasterView master;

  /**
   * One entry. The field names are a published interface.
   *
   * @param sealedBytes the length without what the open chunk holds
   * @param open whether the file has an open chunk
   */
  record Entry(String path, boolean directory, long sealedBytes, boolean open, long modifiedMs) {
    static Entry of(FileStatus status) {
      return new Entry(
          status.path(),
          status.directory(),
          status.sealedLength(),
          status.openTail(),
          status.modifiedMillis());
    }
  }

  FilesPage(MasterView master) {
    this.master = master;
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    return get(query, new CallContext("anonymous", Set.of()));
  }

  @Override
  public HttpResponse get(Map<String, String> query, CallContext caller) {
    CompletableFuture<MasterReply> reply = new CompletableFuture<>();
    String path = query.getOrDefault("path", "/");
    try {
      master.handle(
          caller,
          new MasterRequest.ListDirectory(path, query.getOrDefault("after", ""), ENTRIES_MAX),
          reply::complete);
      return response(reply.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (IllegalArgumentException malformed) {
      return HttpResponse.failure(400, "INVALID", String.valueOf(malformed.getMessage()));
    } catch (TimeoutException | ExecutionException late) {
      return HttpResponse.failure(503, "UNAVAILABLE", "the masters did not answer in time");
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return HttpResponse.failure(503, "CLOSING", "this server is shutting down");
    }
  }

  private static HttpResponse response(MasterReply reply) {
    if (reply instanceof MasterReply.Page listing) {
      return HttpResponse.json(
          200,
          Map.of(
              "entries", listing.entries().stream().map(Entry::of).toList(),
              "more", !listing.complete()));
    }
    if (reply instanceof MasterReply.Failed failed) {
      int status =
          switch (failed.code()) {
            case NOT_FOUND -> 404;
            case PERMISSION_DENIED -> 403;
            case UNAVAILABLE -> 503;
            default -> 400;
          };
      return HttpResponse.failure(status, failed.code().name(), failed.message());
    }
    return HttpResponse.failure(503, "NOT_LEADER", "only the leader lists directories");
  }
}
