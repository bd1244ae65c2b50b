package io.oncefs.protocol.file;

import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Saved;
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
 * @param extras null if it was recorded below feature level 9
 */
public record EntryState(
    FileOptions options,
    Permission permission,
    List<Attribute> attributes,
    @Nullable Retention retention,
    @Nullable User retentionUser,
    @Nullable Extras extras) {
  private static final long FIXED_BYTES = 32;

  /**
   * The properties that are copied only if both clusters are at feature level 9.
   *
   * @param quota null if it has none of its own
   * @param policy null if it has none of its own
   * @param snapshot null unless it is in a snapshot
   * @param copyOf null unless it is a copy that has its source's revisions
   */
  public record Extras(
      @Nullable Quota quota,
      @Nullable Policy policy,
      @Nullable InSnapshot snapshot,
      @Nullable CopyOf copyOf) {
    public Extras with(@Nullable Policy newPolicy) {
      return new Extras(quota, newPolicy, snapshot, copyOf);
    }

    public Extras with(@Nullable InSnapshot newSnapshot) {
      return new Extras(quota, policy, newSnapshot, copyOf);
    }
  }

  /**
   * What a snapshot records about one of its entries.
   *
   * @param saved null if there is nothing to record
   * @param source the path that the snapshot was taken of; empty except for its top directory
   * @param keyPolicy the policy with a key that applied to that path; null if there was none
   */
  public record InSnapshot(
      @Nullable Saved saved, String source, long createdMillis, @Nullable Policy keyPolicy) {}

  /** Names the mirror that has copied a file, and the file's source on the other site. */
  public record CopyOf(long mirror, FileId source) {}

  public EntryState {
    attributes = List.copyOf(attributes);
  }

  public EntryState with(@Nullable Extras newExtras) {
    return new EntryState(options, permission, attributes, retention, retentionUser, newExtras);
  }

  public EntryState withPermission(Permission newPermission) {
    return new EntryState(options, newPermission, attributes, retention, retentionUser, extras);
  }

  /** Returns this state with an administrator's exemption from retention. */
  public EntryState exempt() {
    return new EntryState(options, permission, attributes, Retention.FOREVER, null, extras);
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
