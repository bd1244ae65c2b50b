package io.oncefs.client;

import io.oncefs.protocol.file.FileProperties.Attribute;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link FileBuilder} has collected about a new file.
 *
 * @param contentAttribute null if there is none
 * @param temporaryPath null for a random name beside the file
 * @param mode null for the default mode, or that of the replaced file
 * @param umask the permissions that the file must not have
 * @param maxUnacked null for the client's limit
 */
record NewFileSpec(
    String path,
    FileSettings settings,
    boolean parents,
    Map<String, byte[]> attributes,
    @Nullable ContentAttribute contentAttribute,
    boolean overwrite,
    @Nullable String temporaryPath,
    @Nullable Integer mode,
    int umask,
    @Nullable Long maxUnacked,
    boolean endsRecord) {
  NewFileSpec withOverwrite(boolean replaces) {
    return new NewFileSpec(
        path,
        settings,
        parents,
        attributes,
        contentAttribute,
        replaces,
        temporaryPath,
        mode,
        umask,
        maxUnacked,
        endsRecord);
  }

  /** An attribute whose value is known once the content has been read. */
  record ContentAttribute(String name, Supplier<byte[]> value) {
    Attribute get() throws OnceFsException {
      return PropertyClient.checked(Map.of(name, value.get())).get(0);
    }
  }
}
