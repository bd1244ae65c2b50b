package io.oncefs.client.core;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.mirror.MirrorRefusals;

/** Creates failures whose messages explain the cause and name the next step. */
public final class Failures {
  private Failures() {}

  public static Failure precondition(long length) {
    return Failure.of(
        Kind.PRECONDITION_FAILED,
        "the file was " + length + " bytes long; read what was added and append again",
        length);
  }

  public static Failure fenced(WriterId writer, long epoch) {
    return new Failure(
        Kind.WRITER_FENCED,
        "a newer incarnation of "
            + writer
            + " took over (epoch "
            + epoch
            + "); not written; open the appender again to take it back",
        epoch,
        writer,
        null);
  }

  public static Failure expired(WriterId writer) {
    return new Failure(
        Kind.WRITER_EXPIRED,
        "the file does not know " + writer + " any more; not written; open a new appender",
        0,
        writer,
        null);
  }

  public static Failure outOfSequence(long lastSequence) {
    return Failure.of(
        Kind.OUT_OF_SEQUENCE,
        "never recorded, and the writer is past it; continue after sequence " + lastSequence,
        lastSequence);
  }

  public static Failure recordTrimmed(long sequence) {
    return Failure.of(
        Kind.RECORD_TRIMMED,
        "nothing was appended: the writer is past sequence "
            + sequence
            + ", and the part of the file that would hold it was trimmed",
        sequence);
  }

  /** Fails the lookup of a sequence whose record, if it had one, is lost for another reason. */
  public static Failure recordGone(long sequence) {
    return Failure.of(
        Kind.RECORD_TRIMMED,
        "nothing was appended: the writer is past sequence "
            + sequence
            + ", and the file no longer has its result",
        sequence);
  }

  public static Failure sequenceReused(long sequence) {
    return Failure.of(
        Kind.SEQUENCE_REUSED,
        "sequence " + sequence + " was already used for other bytes; use a new sequence",
        sequence);
  }

  public static Failure outcomeUnknown(WriterId writer, long sequence, String problem) {
    String next =
        writer.isNamed()
            ? "; ask resolve(" + sequence + ")"
            : "; read the end of the file to see whether it is there";
    return new Failure(
        Kind.OUTCOME_UNKNOWN,
        writer + " sequence " + sequence + " may or may not be in the file: " + problem + next,
        sequence,
        writer,
        null);
  }

  /** Fails an append of a fenced writer that may have been committed before the fence. */
  public static Failure unknownBeforeFence(
      WriterId writer, long sequence, String problem, Failure fenced) {
    return new Failure(
        Kind.OUTCOME_UNKNOWN,
        writer
            + " was fenced by epoch "
            + fenced.detail()
            + ", and sequence "
            + sequence
            + " may or may not have been written before that: "
            + problem
            + "; stop, because the other process is the writer now",
        sequence,
        writer,
        fenced);
  }

  /** Fails an append to a file that was deleted and has no record of it. */
  public static Failure deleted(Failure noFile) {
    return Failure.of(Kind.NOT_FOUND, "not written: " + noFile.message());
  }

  /** Describes a mirror's refusal of a write that is known not to be stored. */
  public static String notStored(Failure refusal) {
    return "a mirror refused this write, and stored nothing of it: " + refusal.message();
  }

  /** Fails an append that follows a failed one. */
  public static Failure notSentAfter(Failure earlier) {
    return new Failure(
        Kind.APPENDER_STOPPED,
        earlier.isRefusedByMirror()
            ? notStored(earlier)
            : "not written, because an earlier append failed ("
                + earlier.message()
                + "); open the appender again",
        0,
        null,
        earlier);
  }

  /** Converts a chunkserver's final refusal. */
  public static Failure ofRefusal(Refused refused) {
    Kind kind =
        switch (refused.code()) {
          case TOO_MANY_WRITERS, TOO_LARGE -> Kind.LIMIT_EXCEEDED;
          case INVALID -> Kind.INVALID_ARGUMENT;
          case CORRUPT -> Kind.CORRUPT;
          case PERMISSION_DENIED -> Kind.PERMISSION_DENIED;
          default -> Kind.UNAVAILABLE;
        };
    boolean inMirror =
        kind == Kind.PERMISSION_DENIED && MirrorRefusals.isFromPrimary(refused.message());
    return Failure.of(kind, refused.message(), inMirror ? Failure.IN_MIRROR : refused.detail());
  }

  /** Converts a master's failure reply. */
  public static Failure ofMaster(MasterReply.Failed failed) {
    Kind kind =
        switch (failed.code()) {
          case NOT_FOUND -> Kind.NOT_FOUND;
          case ALREADY_EXISTS -> Kind.ALREADY_EXISTS;
          case NOT_A_DIRECTORY -> Kind.NOT_A_DIRECTORY;
          case IS_A_DIRECTORY -> Kind.IS_A_DIRECTORY;
          case DIRECTORY_NOT_EMPTY -> Kind.DIRECTORY_NOT_EMPTY;
          case INVALID, WRONG_CLUSTER, STALE_GENERATION -> Kind.INVALID_ARGUMENT;
          case LIMIT -> Kind.LIMIT_EXCEEDED;
          case STALE -> Kind.STALE;
          case FINISHED -> Kind.FINISHED;
          case UPGRADE_REQUIRED -> Kind.UPGRADE_REQUIRED;
          case CURSOR_EXPIRED -> Kind.CURSOR_EXPIRED;
          case READ_ONLY -> Kind.READ_ONLY;
          case PERMISSION_DENIED -> Kind.PERMISSION_DENIED;
          case QUOTA_EXCEEDED -> Kind.QUOTA_EXCEEDED;
          case PRECONDITION_FAILED -> Kind.PRECONDITION_FAILED;
          case UNAVAILABLE, OUTCOME_UNKNOWN -> Kind.UNAVAILABLE;
        };
    boolean inMirror = kind == Kind.READ_ONLY && MirrorRefusals.isFromMaster(failed.message());
    return Failure.of(kind, failed.message(), inMirror ? Failure.IN_MIRROR : failed.detail());
  }

  /**
   * Describes the time that an operation had, such as "within the request timeout of 30 s".
   *
   * @param allowedNanos the time from its start to its deadline, which was computed a moment
   *     earlier
   */
  public static String within(long allowedNanos, long requestNanos) {
    return isRequestTimeout(allowedNanos, requestNanos)
        ? "within the request timeout of " + duration(requestNanos)
        : "within " + approximately(Math.max(0, allowedNanos));
  }

  /** Returns the reason of a timeout that {@link #within} describes. */
  public static Reason timeout(long allowedNanos, long requestNanos) {
    return isRequestTimeout(allowedNanos, requestNanos)
        ? Reason.Plain.REQUEST_TIMEOUT
        : Reason.Plain.NONE;
  }

  private static boolean isRequestTimeout(long allowedNanos, long requestNanos) {
    long shorter = requestNanos - allowedNanos;
    return shorter >= 0 && shorter <= Math.max(requestNanos / 100, 200_000_000);
  }

  /** Formats a measured time, rounded up to two significant digits or to whole seconds. */
  private static String approximately(long nanos) {
    long unit = 1;
    while (nanos / unit >= 100 && unit < 1_000_000_000L) {
      unit *= 10;
    }
    long rounded = (nanos + unit - 1) / unit * unit;
    return (rounded - nanos < 1_000_000 ? "" : "about ") + duration(rounded);
  }

  /** Formats a timeout in seconds if they are whole, and otherwise in milliseconds. */
  static String duration(long nanos) {
    long millis = (nanos + 999_999) / 1_000_000;
    return millis > 0 && millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
  }
}
