package io.oncefs.ops.http.pages;

import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.core.salvage.SalvagedFile;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.view.MasterView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Shows the state of the archive, and the report of the salvage after a restore. */
final class RecoveryPage implements Page {
  private static final long WAIT_SECONDS = 5;

  private final MasterView master;

  /** The document. It is current only if {@code counted} is true. */
  record Recovery(
      String role,
      boolean counted,
      Archive archive,
      Salvage salvage,
      List<File> files,
      long next) {}

  record Archive(
      String location,
      long index,
      long lagMs,
      boolean paused,
      String error,
      String key,
      long verifiedAtMs,
      List<String> warnings) {}

  record Salvage(boolean complete, boolean holdsFiles, String waitsFor) {}

  /**
   * @param origin the path of the file that the bytes were meant for; empty if it has none
   */
  record File(String kind, String path, long offset, long bytes, String origin) {}

  RecoveryPage(MasterView master) {
    this.master = master;
  }

  @Override
  public HttpResponse get(Map<String, String> query) {
    String after = query.getOrDefault("after", "0");
    if (!after.matches("[0-9]{1,18}")) {
      return HttpResponse.failure(400, "INVALID", "after must be a file id");
    }
    // The status is sampled, so it is read before the files, which are then at least as new.
    boolean counted = master.chunks().counted();
    ArchiveStatus archive = master.archive();
    SalvageStatus salvage = master.salvage();
    SalvagedFile.Page page = master.salvagedFiles(Long.parseLong(after));
    return HttpResponse.json(
        200,
        new Recovery(
            master.log().role().name(),
            counted,
            new Archive(
                archive.location(),
                archive.index(),
                archive.lagMillis(),
                archive.paused(),
                archive.error(),
                archive.key(),
                archive.verifiedMillis(),
                archive.warnings()),
            new Salvage(
                counted && salvage.waitsFor().isEmpty(), salvage.holdsFiles(), salvage.waitsFor()),
            page.files().stream().map(RecoveryPage::file).toList(),
            page.next()));
  }

  private static File file(SalvagedFile file) {
    return new File(
        file.row().kind().name(),
        file.path(),
        file.row().offset(),
        Math.max(0, file.length() - file.row().offset()),
        file.origin());
  }

  /** The action that ends the wait of the restored files. */
  static HttpResponse stopWaiting(MasterView master) throws InterruptedException {
    try {
      return master.endSalvage().get(WAIT_SECONDS, TimeUnit.SECONDS)
          ? HttpResponse.json(200, Map.of("done", true))
          : HttpResponse.failure(409, "NOT_LEADER", "this master does not lead");
    } catch (TimeoutException | ExecutionException failed) {
      return HttpResponse.failure(503, "UNAVAILABLE", "the change was not logged in time");
    }
  }
}
