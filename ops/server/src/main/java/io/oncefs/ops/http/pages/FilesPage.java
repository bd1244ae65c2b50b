package io.oncefs.ops.http.pages;

import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.FileStatus;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lists one page of a directory as the caller, so that the master checks the permissions. */
final class FilesPage implements Page {
  private static final int ENTRIES_MAX = 100;
  private static final int TIMEOUT_SECONDS = 3;

  private final MasterView master;

  /**
   * One entry. The field names are a published interface.
   *
   * @param sealedBytes the length without what the open chunk holds
   * @param open whether the file has an open chunk
   * @param mode in octal; empty, like the owner and the group, if the entry has just been removed
   */
  record Entry(
      String path,
      boolean directory,
      long sealedBytes,
      boolean open,
      long modifiedMs,
      String owner,
      String group,
      String mode) {
    static Entry of(FileStatus status, MasterReply reply) {
      Permission permission =
          reply instanceof MasterReply.Permissions found ? found.permission() : null;
      return new Entry(
          status.path(),
          status.directory(),
          status.sealedLength(),
          status.openTail(),
          status.modifiedMillis(),
          permission == null ? "" : permission.owner(),
          permission == null ? "" : permission.group(),
          permission == null ? "" : Integer.toOctalString(permission.mode()));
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
    try {
      MasterRequest list =
          new MasterRequest.ListDirectory(
              query.getOrDefault("path", "/"), query.getOrDefault("after", ""), ENTRIES_MAX);
      MasterReply reply = ask(caller, list).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return reply instanceof MasterReply.Page page ? listing(caller, page) : failure(reply);
    } catch (IllegalArgumentException malformed) {
      return HttpResponse.failure(400, "INVALID", String.valueOf(malformed.getMessage()));
    } catch (TimeoutException timeout) {
      return HttpResponse.failure(503, "UNAVAILABLE", "the masters did not answer in time");
    } catch (ExecutionException defect) {
      throw new IllegalStateException(defect);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return HttpResponse.failure(503, "CLOSING", "this server is shutting down");
    }
  }

  private CompletableFuture<MasterReply> ask(CallContext caller, MasterRequest request) {
    CompletableFuture<MasterReply> reply = new CompletableFuture<>();
    master.handle(caller, request, reply::complete);
    return reply;
  }

  private HttpResponse listing(CallContext caller, MasterReply.Page page)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<CompletableFuture<Entry>> entries =
        page.entries().stream()
            .map(
                each ->
                    ask(caller, new MasterRequest.GetPermission(each.path()))
                        .thenApply(reply -> Entry.of(each, reply)))
            .toList();
    CompletableFuture.allOf(entries.toArray(CompletableFuture<?>[]::new))
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return HttpResponse.json(
        200,
        Map.of(
            "entries",
            entries.stream().map(CompletableFuture::join).toList(),
            "more",
            !page.complete()));
  }

  private static HttpResponse failure(MasterReply reply) {
    if (reply instanceof MasterReply.Failed failed) {
      int status =
          switch (failed.code()) {
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case UNAVAILABLE -> 503;
            default -> 400;
          };
      return HttpResponse.failure(status, failed.code().name(), failed.message());
    }
    return HttpResponse.failure(503, "NOT_LEADER", "only the leader lists directories");
  }
}
