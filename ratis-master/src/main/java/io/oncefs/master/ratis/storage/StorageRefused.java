package io.oncefs.master.ratis.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a master's directory cannot be used. The message names the directory, the expected
 * and actual values, and the command that fixes it. Nothing has been changed.
 */
public final class StorageRefused extends IOException {
  private static final long serialVersionUID = 1L;

  /** The problem with the directory. */
  public enum Reason {
    /** The directory is empty. */
    NOT_FORMATTED,
    /** The directory to format is not empty. */
    NOT_EMPTY,
    /**
     * The directory to format is already formatted with the same ids, so there is nothing to do.
     */
    ALREADY_FORMATTED,
    META_MISSING,
    META_DAMAGED,
    NEWER_FORMAT,
    OTHER_CLUSTER,
    OTHER_NODE,
    RAFT_DIRECTORY_MISSING,
    /** The list of voters cannot be read. Guessing it could let a minority decide. */
    VOTERS_UNKNOWN,
    /** The tables are damaged or behind, and the snapshot to restore them from is damaged too. */
    SNAPSHOT_DAMAGED,
    /** A log segment is damaged. The entries after the damage are not trusted. */
    LOG_DAMAGED,
    /** The tables hold entries that the log lacks, so the log has lost acknowledged entries. */
    LOG_SHORTER_THAN_TABLES,
    /** Entries between the tables and the start of the log are missing. */
    LOG_BEGINS_TOO_LATE,
    /** The disk is too full to open the log. The stored data is intact. */
    DISK_FULL
  }

  private final Reason reason;
  private final transient Path directory;
  private final @Nullable String expected;
  private final @Nullable String found;
  private final String command;

  StorageRefused(
      Reason reason,
      Path directory,
      String problem,
      @Nullable String expected,
      @Nullable String found,
      String command,
      @Nullable Throwable cause) {
    super(message(directory, problem, expected, found, command), cause);
    this.reason = reason;
    this.directory = directory;
    this.expected = expected;
    this.found = found;
    this.command = command;
  }

  public StorageRefused(
      Reason reason,
      Path directory,
      String problem,
      @Nullable String expected,
      @Nullable String found,
      String command) {
    this(reason, directory, problem, expected, found, command, null);
  }

  private static String message(
      Path directory,
      String problem,
      @Nullable String expected,
      @Nullable String found,
      String command) {
    String values = expected == null ? "" : " (expected " + expected + ", found " + found + ")";
    return directory + ": " + problem + values + "; to fix it: " + command;
  }

  public Reason reason() {
    return reason;
  }

  public Path directory() {
    return directory;
  }

  /** Returns the expected value, or null if the problem is not a mismatch. */
  public @Nullable String expected() {
    return expected;
  }

  public @Nullable String found() {
    return found;
  }

  /** Returns the command that fixes the problem, with advice if there is a choice. */
  public String command() {
    return command;
  }
}
