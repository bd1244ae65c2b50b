package io.oncefs.client;

import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.UpdateAttributes;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends an {@link AttributeUpdate}. */
final class AttributeUpdater {
  /** The checked parts of an {@link UpdateAttributes}. */
  record Update(
      String path,
      List<Attribute> set,
      List<String> remove,
      String removePrefix,
      boolean touch,
      @Nullable Attribute contentAttribute,
      @Nullable Condition condition) {}

  private final PropertyClient properties;

  AttributeUpdater(PropertyClient properties) {
    this.properties = properties;
  }

  FileInfo apply(Update update) throws OnceFsException {
    FileStatus status =
        properties.changeAttributes(
            update.set(),
            update.remove(),
            (request, remove) ->
                new UpdateAttributes(
                    request,
                    update.path(),
                    update.set(),
                    remove,
                    update.removePrefix(),
                    update.touch(),
                    update.contentAttribute(),
                    update.condition()));
    return DirectoryLister.info(status);
  }
}
