package io.oncefs.protocol.file;

import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a file or directory that a mirror copies.
 *
 * @param options unused for a directory
 * @param attributes sorted by name
 * @param retention null if it has none of its own
 * @param retentionUser who set that retention; null for an administrator
 */
public record EntryState(
    FileOptions options,
    Permission permission,
    List<Attribute> attributes,
    @Nullable Retention retention,
    @Nullable User retentionUser) {
  private static final long FIXED_BYTES = 32;

  public EntryState {
    attributes = List.copyOf(attributes);
  }

  /** Returns this state with an administrator's exemption from retention. */
  public EntryState exempt() {
    return new EntryState(options, permission, attributes, Retention.FOREVER, null);
  }

  /** Returns its approximate encoded size. Stored totals of feeds depend on this formula. */
  public long bytes() {
    long bytes = FIXED_BYTES + permission.owner().length() + permission.group().length();
    for (Attribute each : attributes) {
      bytes += each.name().length() + each.value().length();
    }
    return retentionUser == null
        ? bytes
        : bytes + retentionUser.groups().stream().mapToLong(String::length).sum();
  }
}
