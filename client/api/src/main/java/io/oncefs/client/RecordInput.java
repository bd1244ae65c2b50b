package io.oncefs.client;

import io.oncefs.client.consume.InputContext;
import io.oncefs.client.consume.InputSet;
import java.util.List;

/**
 * A file or a directory tree of records, for programs that store their positions themselves. It is
 * thread-safe. The files are those that a {@linkplain OnceFs#consumer(String, String) consumer}
 * would read.
 */
public final class RecordInput {
  private final InputContext context;
  private final String path;

  RecordInput(InputContext context, String path) {
    this.context = context;
    this.path = path;
  }

  /**
   * Returns the positions at which to start in the existing files: their first readable offsets, or
   * their {@linkplain ConsumerOptions#startAtEnd ends}. Store them before you read.
   *
   * @throws NotFound if the path does not exist
   */
  public List<InputPosition> start() throws OnceFsException {
    return RecordReader.wrap(ExceptionMapper.await(InputSet.start(context, path)).positions());
  }

  /**
   * Lists the files, each with its position at offset 0. That is where to start in a file that is
   * new since {@link #start}, so that a trim of unread bytes is noticed.
   *
   * @throws NotFound if the path does not exist
   */
  public List<InputPosition> list() throws OnceFsException {
    return RecordReader.wrap(ExceptionMapper.await(InputSet.list(context, path)));
  }

  /**
   * Returns a reader that continues at these positions, and reads all other files from offset 0. It
   * finds new files by itself, and the copies of the files if this cluster is a mirror.
   */
  public RecordReader follow(List<InputPosition> positions) {
    return new RecordReader(
        InputSet.resume(context, path, positions.stream().map(InputPosition::position).toList()),
        false);
  }

  /** Returns a reader of only those files that are {@linkplain RecordReader#assign assigned}. */
  public RecordReader reader() {
    return new RecordReader(InputSet.assigned(context, path), true);
  }
}
