package io.oncefs.permissions;

import java.util.List;

/**
 * Something that a user tries to do. It would succeed for an administrator.
 *
 * @param path the file or directory that it acts on, or creates
 * @param other a second path, or the name of an owner or group; empty if the kind has none
 * @param number a mode, a length, or the bytes of a retention
 */
public record Operation(Account user, Kind kind, String path, String other, int number) {
  /** A user and its groups. */
  public record Account(String name, List<String> groups) {
    public static final Account ADMIN = new Account("admin", List.of());

    public static final List<Account> USERS =
        List.of(
            new Account("ann", List.of("dev")),
            new Account("ben", List.of("dev", "ops")),
            new Account("cyd", List.of("ops")));
  }

  /** What an operation's path must lead to. */
  enum Target {
    FILE,
    DIRECTORY,
    ANY,
    NOTHING,
    TRASH
  }

  /** The kinds of operations. */
  public enum Kind {
    STAT(Target.ANY),
    READ(Target.FILE),
    STAT_BY_ID(Target.ANY),
    READ_BY_ID(Target.FILE),
    LIST(Target.DIRECTORY),
    GET_ATTRIBUTES(Target.FILE),
    /** Appends one byte to a file whose length is the number. */
    APPEND(Target.FILE),
    APPEND_IN_TRANSACTION(Target.FILE),
    /** Truncates a file to the number. */
    TRUNCATE(Target.FILE),
    TOUCH(Target.ANY),
    SET_REPLICATION(Target.FILE),
    SET_ATTRIBUTE(Target.ANY),
    /** Creates a file of one byte. */
    CREATE(Target.NOTHING),
    MKDIR(Target.NOTHING),
    /** Puts a new file of one byte in the place of another. */
    REPLACE(Target.FILE),
    /** Replaces a file like {@link #REPLACE}, but under the permission rule of HDFS. */
    OVERWRITE(Target.FILE),
    RENAME(Target.ANY),
    COPY(Target.FILE),
    /** Moves the other file to the end of this one. */
    CONCAT(Target.FILE),
    DELETE_FILE(Target.FILE),
    DELETE_TREE(Target.DIRECTORY),
    CHMOD(Target.ANY),
    CHGRP(Target.ANY),
    CHOWN(Target.ANY),
    SET_QUOTA(Target.DIRECTORY),
    /** Limits the size to the number, or exempts the path if that is 0. */
    SET_RETENTION(Target.ANY),
    /** Creates a snapshot at the other path, and deletes it. */
    SNAPSHOT(Target.DIRECTORY),
    SEE_IN_TRASH(Target.TRASH),
    UNDELETE(Target.TRASH),
    EXPUNGE(Target.TRASH);

    final Target target;

    Kind(Target target) {
      this.target = target;
    }
  }
}
