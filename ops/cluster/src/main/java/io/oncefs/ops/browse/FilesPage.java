package io.oncefs.ops.browse;

import io.oncefs.client.session.read.FileLengthLookup.Measured;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists one page of a directory as the caller, so that the master checks the permissions. */
final class FilesPage extends CallerPage {
  private static final int ENTRIES_MAX = 100;

  /**
   * One entry. The field names are a published interface.
   *
   * @param sealedBytes the length without what the open chunk holds
   * @param open whether the file has an open chunk
   * @param mode in octal; empty, like the owner and the group, if the entry has just been removed
   * @param bytes the readable bytes
   * @param exact false if the length of the open chunk was not obtained, so that its bytes are
   *     missing
   */
  record Entry(
      String path,
      boolean directory,
      long sealedBytes,
      boolean open,
      long modifiedMs,
      String owner,
      String group,
      String mode,
      long bytes,
      boolean exact) {
    static Entry of(FileStatus status, MasterReply reply, Optional<Measured> measured) {
      Permission permission =
          reply instanceof MasterReply.Permissions found ? found.permission() : null;
      return new Entry(
          status.path(),
          status.directory(),
          status.sealedLength(),
          status.openTail(),
          measured
              .map(Measured::appendedMillis)
              .filter(millis -> millis > status.modifiedMillis())
              .orElse(status.modifiedMillis()),
          permission == null ? "" : permission.owner(),
          permission == null ? "" : permission.group(),
          permission == null ? "" : Integer.toOctalString(permission.mode()),
          Math.max(
              0,
              measured
                  .map(found -> found.length() - found.layout().firstOffset())
                  .orElse(status.sealedLength() - status.firstOffset())),
          !status.openTail() || measured.isPresent());
    }
  }

  FilesPage(MasterView master) {
    super(master);
  }

  @Override
  HttpResponse answer(Map<String, String> query, CallerSession session) throws PageFailure {
    MasterRequest list =
        new MasterRequest.ListDirectory(
            query.getOrDefault("path", "/"), query.getOrDefault("after", ""), ENTRIES_MAX);
    MasterReply.Page page = session.ask(list, MasterReply.Page.class);
    List<CompletableFuture<Entry>> entries = new ArrayList<>();
    for (FileStatus each : page.entries()) {
      entries.add(describe(each, session));
    }
    CallerSession.await(CompletableFuture.allOf(entries.toArray(CompletableFuture<?>[]::new)));
    return HttpResponse.json(
        200,
        Map.of(
            "entries",
            entries.stream().map(CompletableFuture::join).toList(),
            "more",
            !page.complete()));
  }

  /**
   * Looks up the permissions and the exact length. One unreachable chunk does not fail a listing.
   */
  static CompletableFuture<Entry> describe(FileStatus status, CallerSession session)
      throws PageFailure {
    CompletableFuture<Optional<Measured>> length =
        status.openTail()
            ? session
                .client()
                .measure(status.file(), CallerSession.LENGTH_TIMEOUT_NANOS)
                .thenApply(Optional::of)
                .exceptionally(unknown -> Optional.empty())
            : CompletableFuture.completedFuture(Optional.empty());
    return session
        .send(new MasterRequest.GetPermission(status.path()))
        .thenCombine(length, (reply, measured) -> Entry.of(status, reply, measured));
  }
}
