package io.oncefs.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.core.RecordEnds;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.file.FileProperties.Attribute;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores {@link RecordEnds}. An end that does not fit, or that the masters refuse, is left out.
 * Thread-safe.
 */
final class RecordEndWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RecordEndWriter.class);

  /** How often a file is looked up if it is renamed meanwhile. */
  private static final int ATTEMPTS_MAX = 3;

  private final NamespaceClient namespace;
  private final PropertyClient properties;
  private final AttributeUpdater updater;

  RecordEndWriter(NamespaceClient namespace, PropertyClient properties, AttributeUpdater updater) {
    this.namespace = namespace;
    this.properties = properties;
    this.updater = updater;
  }

  /** Returns the attributes of a small put together with the end of its content, if that fits. */
  static List<Attribute> withEnd(
      List<Attribute> attributes, @Nullable Attribute contentAttribute, Slice content) {
    RecordEnds ends = RecordEnds.NONE.then(content.length(), content);
    if (ends.equals(RecordEnds.NONE)) {
      return attributes;
    }
    List<Attribute> marked = new ArrayList<>(attributes);
    marked.add(attribute(ends));
    List<Attribute> stored = new ArrayList<>(marked);
    if (contentAttribute != null) {
      // The masters count it with its largest prefix.
      stored.add(
          contentAttribute.boundTo(new FileId(Long.MAX_VALUE), Long.MAX_VALUE, Long.MAX_VALUE));
    }
    return areStorable(stored) ? marked : attributes;
  }

  private static boolean areStorable(List<Attribute> attributes) {
    long bytes =
        attributes.stream()
            .mapToLong(each -> (long) each.name().getBytes(UTF_8).length + each.value().length())
            .sum();
    return attributes.size() <= Limits.ATTRIBUTES_MAX
        && bytes <= Limits.ATTRIBUTE_BYTES_MAX
        && attributes.stream().map(Attribute::name).distinct().count() == attributes.size();
  }

  /** Stores the only end of a temporary file. */
  void set(String temporary, long length, Slice last) throws OnceFsException {
    RecordEnds ends = RecordEnds.NONE.then(length, last);
    if (!ends.equals(RecordEnds.NONE)) {
      try {
        namespace.change(request ->
            new FileChange.SetAttributes(request, temporary, List.of(attribute(ends)), List.of()));
      } catch (LimitExceeded | PermissionDenied refused) {
        warn(temporary, refused);
      }
    }
  }

  /** Adds an end to those of a file. */
  void add(FileId file, long offset, Slice last) throws OnceFsException {
    List<RecordEnds.End> added = RecordEnds.NONE.then(offset, last).ends();
    if (added.isEmpty()) {
      return;
    }
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        String path = namespace.file(file.value()).path();
        RecordEnds known = properties.recordEnds(path);
        // A stream that is repeated must not remove the ends of later streams.
        if (!known.ends().containsAll(added)) {
          updater.apply(
              new AttributeUpdater.Update(
                  path,
                  List.of(attribute(known.then(offset, last))),
                  List.of(),
                  "",
                  false,
                  null,
                  FileCondition.ifId(file.value()).condition()));
        }
        return;
      } catch (NotFound | NotADirectory | PreconditionFailed moved) {
        LOG.debug("{} was renamed or deleted", file, moved);
      } catch (LimitExceeded | PermissionDenied refused) {
        warn(file.toString(), refused);
        return;
      } catch (ReadOnly refused) {
        if (!refused.isRefusedByMirror()) {
          throw refused;
        }
        // The records are stored, so their writer must not be told to send them to the other site.
        LOG.warn("cannot mark the end of the last record of {}, which is now in a mirror", file);
        return;
      }
    }
  }

  private static Attribute attribute(RecordEnds ends) {
    return new Attribute(RecordEnds.ATTRIBUTE, ends.value());
  }

  private static void warn(String file, OnceFsException refused) {
    LOG.warn("cannot mark the end of the last record of {}: {}", file, refused.getMessage());
  }
}
