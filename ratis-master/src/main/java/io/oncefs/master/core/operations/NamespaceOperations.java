package io.oncefs.master.core.operations;

import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.MasterRequest.CreateFile;
import io.oncefs.protocol.MasterRequest.Delete;
import io.oncefs.protocol.MasterRequest.Expunge;
import io.oncefs.protocol.MasterRequest.MakeDirectory;
import io.oncefs.protocol.MasterRequest.Rename;
import io.oncefs.protocol.MasterRequest.Touch;
import io.oncefs.protocol.MasterRequest.Undelete;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the operation for each kind of namespace change. */
public final class NamespaceOperations {
  private static final Map<Class<?>, NamespaceOperation<?>> BY_TYPE =
      Map.ofEntries(
          row(CreateFile.class, new CreateFileOperation()),
          row(MakeDirectory.class, new MakeDirectoryOperation()),
          row(Rename.class, new RenameOperation()),
          row(Delete.class, new DeleteOperation()),
          row(Undelete.class, new UndeleteOperation()),
          row(Expunge.class, new ExpungeOperation()),
          row(Touch.class, new TouchOperation()));

  private NamespaceOperations() {}

  private static <C extends Change> Map.Entry<Class<?>, NamespaceOperation<?>> row(
      Class<C> type, NamespaceOperation<C> operation) {
    return Map.entry(type, operation);
  }

  static Set<Class<?>> types() {
    return BY_TYPE.keySet();
  }

  /** Fills in what the change leaves to the leader's configuration. */
  public static Change withDefaults(Change change, FileOptions defaults) {
    return of(change).withDefaults(change, defaults);
  }

  /** Says why a change with its defaults must not be logged; null if it may be. */
  public static @Nullable String problemWith(Change change) {
    NamespaceOperation<Change> operation = of(change);
    for (String path : operation.paths(change)) {
      String problem = FilePath.problemWith(path);
      if (problem != null) {
        return problem;
      }
    }
    return operation.problemWith(change);
  }

  /** Applies a logged change. */
  public static Result apply(Change change, Namespace namespace, Stamp now) {
    return of(change).apply(change, namespace, now);
  }

  @SuppressWarnings("unchecked") // Each row pairs a type with its own operation.
  private static NamespaceOperation<Change> of(Change change) {
    return (NamespaceOperation<Change>) Objects.requireNonNull(BY_TYPE.get(change.getClass()));
  }
}
