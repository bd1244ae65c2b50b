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
 * Collects the temporary files of killed uploads in order to report them, because nothing removes
 * them automatically.
 */
public final class AbandonedUploads {
  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(TemporaryUpload.PREFIX) + "[0-9a-f]{1,16}");

  /** An upload that is younger may still be under way. */
  private static final long AGE_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final int LOOK_MAX = 100;

  private final List<String> paths = new ArrayList<>();
  private final long nowMillis;

  private AbandonedUploads(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  /** Nothing yet; ages go by the clock of this machine, which may not be that of the masters. */
  public static AbandonedUploads byThisClock() {
    return new AbandonedUploads(new RealHost(new HaltOnFault()).clock().wallMillis());
  }

  /** Nothing yet; ages go by the masters' clocks, as of an upload that has just ended. */
  static AbandonedUploads asOf(FileInfo uploaded) {
    return new AbandonedUploads(uploaded.modifiedMillis());
  }

  /**
   * What stands in the directory of a path to which a file was just uploaded.
   *
   * @throws NotFound if that file was taken away by now: nothing else tells the masters' time
   */
  public static AbandonedUploads in(OnceFs fs, String path) throws OnceFsException {
    String directory = TemporaryUpload.directory(path);
    String listed = directory.length() > 1 ? directory.substring(0, directory.length() - 1) : "/";
    // What follows there by name is seldom one of them; and to list a file that grows takes a call.
    List<FileInfo> first = fs.list(listed, TemporaryUpload.PREFIX, 1);
    if (first.isEmpty() || !first.get(0).name().startsWith(TemporaryUpload.PREFIX)) {
      return byThisClock();
    }
    AbandonedUploads left = asOf(fs.stat(path));
    fs.list(listed, TemporaryUpload.PREFIX, LOOK_MAX).forEach(left::look);
    return left;
  }

  /** Remembers the file if it is one of them. */
  public void look(FileInfo file) {
    boolean old = nowMillis - file.modifiedMillis() > AGE_MILLIS;
    if (old && !file.directory() && NAME.matcher(file.name()).matches()) {
      paths.add(file.path());
    }
  }

  List<String> paths() {
    return paths;
  }

  /** Names them, unless there are none. */
  public void say(OutputOptions options) {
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
