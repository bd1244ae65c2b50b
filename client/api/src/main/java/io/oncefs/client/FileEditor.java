package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Truncates, trims, concatenates and conditionally deletes files. */
final class FileEditor {
  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final SharedAppenderCache shared;

  FileEditor(ClusterSession session, NamespaceClient namespace, SharedAppenderCache shared) {
    this.session = session;
    this.namespace = namespace;
    this.shared = shared;
  }

  /** Makes a change after which the paths may name other files. */
  FileInfo change(Function<RequestId, MasterRequest.Change> change, String... paths)
      throws OnceFsException {
    for (String each : paths) {
      TextChecks.path(each);
    }
    return DirectoryLister.info(shared.forgetAfter(() -> namespace.change(change), paths));
  }

  FileInfo truncate(String path, long length) throws OnceFsException {
    return notifyReaders(change(request -> new Truncate(request, path, length), path));
  }

  FileInfo trim(String path, long offset) throws OnceFsException {
    String checked = TextChecks.path(path);
    return notifyReaders(
        DirectoryLister.info(namespace.change(request -> new Trim(request, checked, offset))));
  }

  /**
   * Tells this client's open readers of the change at once. If the lookup fails, they learn of it
   * later, like those of other clients.
   */
  private FileInfo notifyReaders(FileInfo changed) throws OnceFsException {
    ExceptionMapper.await(
        session
            .measure(new FileId(changed.id()), TimeUnit.SECONDS.toNanos(1))
            .handle((measured, failed) -> true));
    return changed;
  }

  FileInfo concat(String target, List<String> sources, boolean finish) throws OnceFsException {
    if (sources.size() > Limits.CONCAT_SOURCES_MAX) {
      throw new LimitExceeded(
          "concat takes at most " + Limits.CONCAT_SOURCES_MAX + " sources; got " + sources.size(),
          Limits.CONCAT_SOURCES_MAX);
    }
    return change(
        request -> new Concat(request, target, sources, finish),
        Stream.concat(Stream.of(target), sources.stream()).toArray(String[]::new));
  }

  void deleteIf(String path, boolean recursive, FileCondition condition) throws OnceFsException {
    String checked = TextChecks.path(path);
    shared.forgetAfter(
        () ->
            ExceptionMapper.await(
                session.change(
                    request -> new DeleteIf(request, checked, recursive, condition.condition()),
                    MasterReply.Deleted.class)),
        path);
  }
}
