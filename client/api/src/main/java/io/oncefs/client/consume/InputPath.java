package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The file or directory tree that is read. It says which files belong to it, and lists them. */
record InputPath(String path) {
  static final int FILES_MAX = 100_000;

  /** What an entry counts for besides its path. */
  private static final int ENTRY_BYTES = 128;

  static final Set<Failure.Kind> ABSENT =
      Set.of(Failure.Kind.NOT_FOUND, Failure.Kind.NOT_A_DIRECTORY);

  /** The files of the input, and how many requests it took to list them. */
  record Listing(List<FileStatus> files, int requests) {}

  /** Returns whether a file at this path would be read. */
  boolean contains(String file) {
    return file.equals(path)
        || (file.startsWith(prefix())
            && Arrays.stream(nameOf(file).split("/", -1)).noneMatch(InputPath::isIgnored));
  }

  /** OnceFS, Hadoop, Spark and Flink give such names to files that are still being written. */
  private static boolean isIgnored(String name) {
    return name.startsWith(".") || name.startsWith("_") || name.endsWith("._COPYING_");
  }

  /** Returns the {@link Position#name} of a file that the input contains. */
  String nameOf(String file) {
    return file.equals(path) ? "" : file.substring(prefix().length());
  }

  String resolve(String name) {
    return name.isEmpty() ? path : prefix() + name;
  }

  private String prefix() {
    return path.equals("/") ? path : path + "/";
  }

  /** Lists the files. The result is not of one instant, so it may lack a file that is renamed. */
  CompletableFuture<Listing> list(InputContext context) {
    return context
        .session()
        .ask(new MasterRequest.Stat(path), MasterReply.Status.class)
        .thenCompose(
            root ->
                root.status().directory()
                    ? new Walk(context).run()
                    : completedFuture(new Listing(List.of(root.status()), 1)));
  }

  /** One pass over the directory tree. */
  private final class Walk {
    private final ClusterSession session;
    private final Deque<MasterRequest.ListDirectory> pages = new ArrayDeque<>();
    private final Map<FileId, FileStatus> files = new LinkedHashMap<>();
    private int requests = 1;

    /** How many more bytes of paths it may keep. */
    private long bytesLeft;

    Walk(InputContext context) {
      this.session = context.session();
      this.bytesLeft = context.bytesMax();
    }

    CompletableFuture<Listing> run() {
      pages.add(new MasterRequest.ListDirectory(path, "", Limits.PAGE_MAX));
      return Steps.repeat(this::nextPage)
          .thenApply(done -> new Listing(List.copyOf(files.values()), requests));
    }

    private CompletableFuture<Boolean> nextPage() {
      MasterRequest.ListDirectory request = pages.remove();
      requests++;
      return Steps.recover(
              session.ask(request, MasterReply.Page.class),
              request.path().equals(path) ? Set.of() : ABSENT,
              () -> completedFuture(new MasterReply.Page(List.of(), true)))
          .thenCompose(page -> accept(request.path(), page));
    }

    private CompletableFuture<Boolean> accept(String directory, MasterReply.Page page) {
      String name = "";
      for (FileStatus each : page.entries()) {
        name = each.path().substring(each.path().lastIndexOf('/') + 1);
        if (isIgnored(name)) {
          continue;
        }
        bytesLeft -= ENTRY_BYTES + each.path().length();
        if (each.directory()) {
          pages.add(new MasterRequest.ListDirectory(each.path(), "", Limits.PAGE_MAX));
        } else {
          files.put(each.file(), each);
        }
      }
      if (!page.complete() && !name.isEmpty()) {
        pages.addFirst(new MasterRequest.ListDirectory(directory, name, Limits.PAGE_MAX));
      }
      if (bytesLeft < 0) {
        return Steps.fail(
            Failure.Kind.LIMIT_EXCEEDED, path + " has too many files to be listed here");
      }
      return files.size() + pages.size() > FILES_MAX
          ? OperationFailed.future(
              Failure.of(
                  Failure.Kind.LIMIT_EXCEEDED,
                  path + " has more than " + FILES_MAX + " files; read its parts separately",
                  FILES_MAX))
          : completedFuture(!pages.isEmpty());
    }
  }
}
