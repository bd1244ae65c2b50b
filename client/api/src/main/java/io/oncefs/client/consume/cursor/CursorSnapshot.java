package io.oncefs.client.consume.cursor;

import io.oncefs.client.consume.Cursor;
import io.oncefs.client.consume.CursorNotes;
import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.Measurement;
import io.oncefs.client.core.Failure;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import org.jspecify.annotations.Nullable;

/**
 * What one look at a cursor has shown. The file was read before its name was looked up.
 *
 * @param permission null on a cluster without authentication
 * @param cursor for an empty file, one with the sequence 0 and the header that it will get
 * @param binding what a commit would record now
 */
record CursorSnapshot(
    FileStatus file,
    @Nullable Permission permission,
    Measurement bytes,
    Cursor cursor,
    CursorNotes.Binding binding,
    LastCommit last) {
  private static final int WRITABLE_BY_OTHERS = 0b010_010;

  String transactionName() {
    return cursor.header().transactionName(file);
  }

  String input() {
    return CursorPaths.resolve(file.path(), cursor.header().input());
  }

  CursorSnapshot following(LastCommit commit) {
    return new CursorSnapshot(file, permission, bytes, cursor, binding, commit);
  }

  boolean isOwnedBy(String user) {
    return permission == null || permission.owner().equals(user);
  }

  Failure notOwner() {
    return Failure.of(
        Failure.Kind.PERMISSION_DENIED,
        "the cursor "
            + file.path()
            + " belongs to another user ("
            + permission
            + "); run the consumer as its owner, or choose another name");
  }

  /** Returns whether only this user and administrators can write the file. */
  boolean isTrustedBy(String user) {
    return permission == null
        || ((permission.mode() & WRITABLE_BY_OTHERS) == 0
            && (isOwnedBy(user)
                || permission.owner().isEmpty()
                || User.namesAdministrator(permission.owner())));
  }

  /**
   * Returns whether this user owns the file, but needs another one to commit under its own name.
   */
  boolean needsNewFileFor(String user) {
    return isOwnedBy(user)
        && file.access() != FileStatus.Access.SNAPSHOT
        && (bytes.finished() || hasNameOfOtherThan(user));
  }

  boolean hasNameOfOtherThan(String user) {
    String stem = cursor.header().stem();
    return last.equals(LastCommit.HIDDEN)
        || (permission != null && stem.startsWith("@") && !stem.startsWith("@" + user + "/"));
  }

  /** Returns whether the content was written for another file. */
  boolean isCopy() {
    long original = cursor.notes().binding().originalId();
    return original == 0
        ? !cursor.header().stem().endsWith("/" + file.createdMillis())
        : original != file.originalId();
  }

  /** Returns whether this very file was written within another input. */
  boolean isMoved() {
    CursorNotes.Binding written = cursor.notes().binding();
    return written.file().equals(binding.file()) && written.directory() != binding.directory();
  }
}
