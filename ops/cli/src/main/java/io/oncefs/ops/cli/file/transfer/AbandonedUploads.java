package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Collects the temporary files of killed uploads in order to report them. The masters remove them
 * only after a week.
 */
public final class AbandonedUploads {
  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(TemporaryUpload.PREFIX) + "[0-9a-f]{1,16}");

  /** A younger upload may still be in progress. */
  private static final long AGE_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final int LISTED_MAX = 100;

  private final List<String> paths = new ArrayList<>();
  private final long nowMillis;

  private AbandonedUploads(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  /**
   * Creates an empty collector that measures ages by the local clock, which may differ from the
   * masters'.
   */
  public static AbandonedUploads byLocalClock() {
    return new AbandonedUploads(new RealHost(new HaltOnFault()).clock().wallMillis());
  }

  /**
   * Creates an empty collector that measures ages by the masters' clock, taken from a file that was
   * just uploaded.
   */
  static AbandonedUploads asOf(FileInfo uploaded) {
    return new AbandonedUploads(uploaded.modifiedMillis());
  }

  /**
   * Collects the abandoned uploads in the directory of a file that was just uploaded.
   *
   * @throws NotFound if that file, which supplies the masters' time, has been moved or deleted
   */
  public static AbandonedUploads beside(OnceFs fs, String path) throws OnceFsException {
    String directory = TemporaryUpload.directory(path);
    String listed = directory.length() > 1 ? directory.substring(0, directory.length() - 1) : "/";
    // List one entry first. Usually there is no upload, and listing a growing file costs a call.
    List<FileInfo> first = fs.list(listed, TemporaryUpload.PREFIX, 1);
    if (first.isEmpty() || !first.get(0).name().startsWith(TemporaryUpload.PREFIX)) {
      return byLocalClock();
    }
    AbandonedUploads abandoned = asOf(fs.stat(path));
    fs.list(listed, TemporaryUpload.PREFIX, LISTED_MAX).forEach(abandoned::check);
    return abandoned;
  }

  /** Records the file if it is an abandoned upload. */
  public void check(FileInfo file) {
    boolean old = nowMillis - file.modifiedMillis() > AGE_MILLIS;
    if (old && !file.directory() && NAME.matcher(file.name()).matches()) {
      paths.add(file.path());
    }
  }

  List<String> paths() {
    return paths;
  }

  /** Prints a warning if any upload was recorded. */
  public void report(OutputOptions options) {
    if (!paths.isEmpty()) {
      String first = paths.get(0);
      options.say(
          first
              + (paths.size() > 1 ? " and " + (paths.size() - 1) + " more" : "")
              + " was last written more than a day ago; unless that upload is still running, next:"
              + " oncefs rm "
              + ShellQuote.of(first));
    }
  }
}
