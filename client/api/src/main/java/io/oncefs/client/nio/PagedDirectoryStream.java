package io.oncefs.client.nio;

import io.oncefs.client.FileInfo;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Lists a directory, with one page of entries in memory. */
final class PagedDirectoryStream implements DirectoryStream<Path> {
  private static final int PAGE = 1_000;

  private final ClusterPath directory;
  private final Filter<? super Path> filter;
  private final AtomicBoolean iterated = new AtomicBoolean();
  private Iterator<FileInfo> page;
  private @Nullable Path next;
  private volatile boolean closed;

  /** Fetches the first page, so that a missing directory is reported at once. */
  PagedDirectoryStream(ClusterPath directory, Filter<? super Path> filter) throws IOException {
    this.directory = directory;
    this.filter = Objects.requireNonNull(filter, "filter");
    this.page = fetch("");
  }

  private Iterator<FileInfo> fetch(String after) throws IOException {
    return directory.call((fs, at) -> fs.list(at, after, PAGE)).iterator();
  }

  /** Finds the next accepted entry. Only an empty page marks the end. */
  private boolean advance() throws IOException {
    while (next == null && !closed && page.hasNext()) {
      String name = page.next().name();
      Path entry = directory.resolve(name);
      next = filter.accept(entry) ? entry : null;
      if (!page.hasNext()) {
        page = fetch(name);
      }
    }
    return next != null;
  }

  @Override
  public Iterator<Path> iterator() {
    if (closed || iterated.getAndSet(true)) {
      throw new IllegalStateException("the stream is closed, or its iterator was obtained already");
    }
    return new Iterator<>() {
      @Override
      public synchronized boolean hasNext() {
        try {
          return advance();
        } catch (IOException failed) {
          throw new DirectoryIteratorException(failed);
        }
      }

      @Override
      public synchronized Path next() {
        if (!hasNext()) {
          throw new NoSuchElementException("no more entries in " + directory);
        }
        Path found = Objects.requireNonNull(next);
        next = null;
        return found;
      }
    };
  }

  @Override
  public void close() {
    closed = true;
  }
}
