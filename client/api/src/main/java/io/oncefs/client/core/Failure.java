package io.oncefs.client.core;

import io.oncefs.common.WriterId;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a client operation failed.
 *
 * @param detail a number whose meaning depends on the kind, such as a sequence or a limit;
 *     otherwise 0
 * @param writer the writer concerned, if any
 * @param earlier the failure that caused this one, if any
 */
public record Failure(
    Kind kind,
    String message,
    long detail,
    @Nullable WriterId writer,
    @Nullable Failure earlier,
    Reason reason) {

  /** The detail of {@link Kind#READ_ONLY} and {@link Kind#PERMISSION_DENIED} in a mirror. */
  static final long IN_MIRROR = -1;

  /** Classifies a failure by what the caller can do about it. */
  public enum Kind {
    NOT_FOUND,
    ALREADY_EXISTS,
    NOT_A_DIRECTORY,
    IS_A_DIRECTORY,
    DIRECTORY_NOT_EMPTY,
    INVALID_ARGUMENT,
    /** The detail is the limit. */
    LIMIT_EXCEEDED,
    /** Cached metadata is out of date. The client handles this internally. */
    STALE,
    /**
     * A newer incarnation of the writer took over, and the record was not written. The detail is
     * its epoch.
     */
    WRITER_FENCED,
    /** The file no longer knows the writer. The record was not written. */
    WRITER_EXPIRED,
    /**
     * The sequence was never recorded and never will be. The detail is the last recorded sequence.
     */
    OUT_OF_SEQUENCE,
    /** Other bytes are recorded under the sequence, which is the detail. */
    SEQUENCE_REUSED,
    /** The condition did not hold. The detail is the file's length at that time. */
    PRECONDITION_FAILED,
    /** The record may or may not be in the file. The detail is its sequence. */
    OUTCOME_UNKNOWN,
    /** The record was not written, because an earlier append of the same appender failed. */
    APPENDER_STOPPED,
    /** Too few servers answered. The operation had no effect, and may succeed later. */
    UNAVAILABLE,
    /** No replica has bytes that match their checksum. */
    CORRUPT,
    /**
     * The masters were restored to a state in which the file is shorter than the reader has seen.
     */
    ROLLED_BACK,
    /** The operation timed out, and may have taken effect. */
    DEADLINE_EXCEEDED,
    /** The file is final. The record was not written. */
    FINISHED,
    /** The path is in a snapshot or a mirror. */
    READ_ONLY,
    /** The operation would exceed a quota, which is the detail. */
    QUOTA_EXCEEDED,
    /**
     * The file was truncated below what this reader has read or needs. The detail is the new
     * length.
     */
    TRUNCATED,
    /** The bytes were trimmed. The detail is the first readable offset. */
    TRIMMED,
    /**
     * The writer is past the sequence, and its record, if any, was dropped with its chunk. The
     * detail is the sequence.
     */
    RECORD_TRIMMED,
    /** The caller was not authenticated, or lacks a role or a permission. */
    PERMISSION_DENIED,
    /** A server is too old, or the feature level is too low. The operation had no effect. */
    UPGRADE_REQUIRED,
    /** A change feed cannot be continued from the cursor. */
    CURSOR_EXPIRED,
    /** The bytes of a file are not a record of its format. The detail is their offset. */
    MALFORMED_RECORD,
    /** This client or appender was closed. */
    CLOSED
  }

  public Failure(
      Kind kind,
      String message,
      long detail,
      @Nullable WriterId writer,
      @Nullable Failure earlier) {
    this(kind, message, detail, writer, earlier, Reason.Plain.NONE);
  }

  public static Failure of(Kind kind, String message) {
    return new Failure(kind, message, 0, null, null);
  }

  public static Failure of(Kind kind, String message, long detail) {
    return new Failure(kind, message, detail, null, null);
  }

  /** Returns this failure with a reason. */
  public Failure because(Reason newReason) {
    return new Failure(kind, message, detail, writer, earlier, newReason);
  }

  /**
   * Names the file in a denial by a server that knows only its id.
   *
   * @param path the path by which the caller has opened the file; empty if there is none
   */
  public Failure naming(String path) {
    if (kind != Kind.PERMISSION_DENIED || path.isEmpty()) {
      return this;
    }
    String named =
        message.replaceFirst(
            "^([^/]* may not [a-z ]+ )this file", "$1" + Matcher.quoteReplacement(path));
    return new Failure(kind, named, detail, writer, earlier, reason);
  }

  /** Returns whether the masters refused to open a tail, so that the last chunk is sealed. */
  public boolean isRefusalToGrow() {
    return kind == Kind.FINISHED || kind == Kind.QUOTA_EXCEEDED || kind == Kind.READ_ONLY;
  }

  /** Returns whether a write was refused because its tree is a mirror, or is becoming one. */
  public boolean isRefusedByMirror() {
    return (kind == Kind.READ_ONLY || kind == Kind.PERMISSION_DENIED) && detail == IN_MIRROR;
  }

  /** Returns whether the request got no final answer, so that repeating it may succeed. */
  public boolean isTransient() {
    return kind == Kind.UNAVAILABLE || kind == Kind.STALE || kind == Kind.DEADLINE_EXCEEDED;
  }

  @Override
  public String toString() {
    return kind + ": " + message;
  }
}
