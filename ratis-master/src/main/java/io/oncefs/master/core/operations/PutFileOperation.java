package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkPublisher;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.FileOptionRules;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.UnpublishedChunk;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Usage;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates or replaces a file together with its content and attributes. */
final class PutFileOperation implements NamespaceOperation<PutFile> {
  /** The chunk that holds a file's content. */
  record Content(UnpublishedChunk chunk, ChunkPublisher publisher) {}

  private final @Nullable Content content;

  /**
   * @param content null for an empty file
   */
  PutFileOperation(@Nullable Content content) {
    this.content = content;
  }

  @Override
  public List<Removal> removes(PutFile change) {
    return change.overwrite()
        ? List.of(new Removal.Entry("replace", change.path(), false, change.condition()))
        : List.of();
  }

  @Override
  public List<String> paths(PutFile put) {
    return List.of(put.path());
  }

  @Override
  public PutFile withDefaults(PutFile put, FileOptions defaults) {
    return put.with(FileOptionRules.complete(put.options(), defaults));
  }

  @Override
  public @Nullable String problemWith(PutFile put) {
    if (put.condition() != null && !put.overwrite()) {
      return "a put with a condition must overwrite";
    }
    String problem = FileOptionRules.problemWith(put.options());
    return problem != null
        ? problem
        : AttributeOperations.Store.problemWithNames(attributes(put, each -> each));
  }

  @Override
  public Result apply(PutFile put, OperationContext context, Stamp now) {
    Namespace namespace = context.namespace();
    PathWalk walk = context.walk(put.path());
    Result refusal = refusal(put, walk, namespace);
    if (refusal != null) {
      return refusal;
    }
    FileRow replaced = walk.found();
    FileRow empty = create(put, walk, namespace, now);
    FileRow file = content == null ? empty : content.publisher().publish(content.chunk(), empty);
    namespace.setAttributes(
        file.id(),
        attributes(
            put, each -> each.boundTo(file.id(), file.sealedLength(), file.modifiedMillis())));
    if (replaced != null) {
      NewFileOwners.takeOver(file, replaced, put.umask(), context);
      ReplacedProperties.passOn(replaced.id(), file, context);
    }
    return OperationContext.status(put.path(), file);
  }

  /** Puts an empty file at a path that has passed all checks. */
  private static FileRow create(PutFile put, PathWalk walk, Namespace namespace, Stamp now) {
    FileRow replaced = walk.found();
    if (replaced == null) {
      Result created = namespace.add(walk, put.parents(), false, put.options(), now.wallMillis());
      return namespace.tree().existing(((Result.Entry) created).status().file());
    }
    namespace.moveToTrash(replaced, walk.path(), now);
    FileRow parent = namespace.tree().existing(Namespace.parentOf(replaced));
    return namespace.addChild(parent, replaced.name(), false, put.options(), now.wallMillis());
  }

  /**
   * A lasting refusal comes before one for the chunk, which the leader may not have stored at all.
   */
  private @Nullable Result refusal(PutFile put, PathWalk walk, Namespace namespace) {
    Result refusal = refusalAt(walk, put);
    if (refusal == null) {
      refusal = AttributeOperations.Store.overLimit(attributes(put, PutFileOperation::atLargest));
    }
    Condition condition = put.condition();
    if (refusal == null && condition != null) {
      refusal = DeleteIfOperation.unless(condition, walk.found(), put.path());
    }
    if (refusal == null) {
      refusal = quotaRefusal(walk, namespace);
    }
    return refusal != null || content == null
        ? refusal
        : content.publisher().refusal(content.chunk(), put.options());
  }

  /** Returns the reason why the put cannot have its path; null if it can. */
  static @Nullable Refused refusalAt(PathWalk walk, PutFile put) {
    FileRow found = walk.found();
    if (found == null) {
      return walk.isBlocked() || !(put.parents() || walk.reachesParent()) ? walk.refusal() : null;
    } else if (!put.overwrite()) {
      return new Refused(Code.ALREADY_EXISTS, put.path() + " already exists");
    }
    return found.directory()
        ? new Refused(
            Code.IS_A_DIRECTORY, put.path() + " is a directory; a file can only replace a file")
        : null;
  }

  private @Nullable Refused quotaRefusal(PathWalk walk, Namespace namespace) {
    long length = content == null ? 0 : content.chunk().end().length();
    FileRow replaced = walk.found();
    return replaced == null
        ? namespace.quotaRefusal(
            walk.deepest(), new Usage(walk.path().names().size() - walk.depth(), length), List.of())
        : namespace.quotaRefusal(
            namespace.tree().existing(Namespace.parentOf(replaced)),
            new Usage(1, length),
            List.of(replaced));
  }

  private static List<Attribute> attributes(PutFile put, UnaryOperator<Attribute> bind) {
    return Stream.concat(
            put.attributes().stream(), Stream.ofNullable(put.contentAttribute()).map(bind))
        .sorted(Comparator.comparing(Attribute::name))
        .toList();
  }

  private static Attribute atLargest(Attribute attribute) {
    return attribute.boundTo(new FileId(Long.MAX_VALUE), Long.MAX_VALUE, Long.MAX_VALUE);
  }
}
