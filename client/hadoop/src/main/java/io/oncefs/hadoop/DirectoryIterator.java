package io.oncefs.hadoop;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.hadoop.fs.RemoteIterator;

/** Iterates over a directory page by page, or over a single file. */
final class DirectoryIterator implements RemoteIterator<FileInfo> {
  private static final int PAGE = 1_000;

  private final OnceFs fs;
  private final String path;
  private Iterator<FileInfo> page;
  private String last = "";
  private boolean ended;

  /** Fetches the first page, so that a missing path is reported at once. */
  DirectoryIterator(OnceFs fs, String path) throws OnceFsException {
    this.fs = fs;
    this.path = path;
    List<FileInfo> first;
    try {
      first = fs.list(path, "", PAGE);
      ended = first.isEmpty();
    } catch (NotADirectory file) {
      first = List.of(Namespace.stat(fs, path));
      ended = true;
    }
    this.page = first.iterator();
  }

  @Override
  public boolean hasNext() throws IOException {
    if (!page.hasNext() && !ended) {
      page = Errors.call(path, () -> fs.list(path, last, PAGE)).iterator();
      ended = !page.hasNext();
    }
    return page.hasNext();
  }

  @Override
  public FileInfo next() throws IOException {
    if (!hasNext()) {
      throw new NoSuchElementException("no more entries in " + path);
    }
    FileInfo entry = page.next();
    last = entry.name();
    try {
      // A length that is too short would make a job skip data without notice.
      return entry.lengthExact() ? entry : fs.stat(entry.id());
    } catch (NotFound deleted) {
      return entry;
    }
  }
}
