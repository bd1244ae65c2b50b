package io.oncefs.client;

import io.oncefs.client.session.write.SharedWriterSession;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;

/**
 * A named writer that several processes can use at once, such as servers that append on behalf of
 * their own clients. Unlike an {@link Appender}, it fences nobody and keeps no sequence number:
 * each append is a compare-and-set on the writer's last sequence.
 *
 * <p>It is thread-safe and needs no closing. Its first call registers the name with the file. A
 * {@linkplain FileWriters#fence fence} does not stop it, but {@linkplain FileWriters#remove
 * removing} the name does. Do not use the same name with an {@link Appender}. Each call is limited
 * by the {@linkplain OnceFsBuilder#requestTimeout request timeout}.
 */
public final class SharedWriter {
  /** What became of an append. */
  public enum Outcome {
    /** This call appended the record. */
    APPENDED,
    /** The sequence is recorded with these bytes, by this call or by another. */
    DUPLICATE,
    /**
     * The writer's last sequence is not the expected one, and this call appended nothing. If the
     * last sequence is lower, a delayed request may still succeed once the writer gets there.
     */
    CONFLICT,
    /**
     * The writer has reached the sequence, and it is not known with which record. A request of this
     * call whose answer was lost may have appended it.
     */
    SUPERSEDED
  }

  /**
   * The result of an append.
   *
   * @param offset the offset of the record's first byte; -1 unless it is appended or a duplicate
   * @param lastSequence the writer's highest recorded sequence at some instant during the call
   */
  public record Result(Outcome outcome, long offset, long lastSequence) {}

  private final SharedWriterSession session;

  SharedWriter(SharedWriterSession session) {
    this.session = session;
  }

  /** Returns the writer's highest recorded sequence at some instant during this call, or 0. */
  public long lastSequence() throws OnceFsException {
    return ExceptionMapper.await(session.lastSequence());
  }

  /**
   * Appends a record if the writer's last sequence is {@code previous}, and waits until it is
   * durable. However often it is repeated, by any process, a sequence is stored at most once. So
   * repeat it after {@link OutcomeUnknown}.
   *
   * @param previous the expected last sequence; 0 for the writer's first record
   * @param sequence above {@code previous}, and at most {@link Appender#SEQUENCE_MAX}
   * @param bytes the record, which may be empty; at most 8 MiB or the file's chunk size
   * @throws InvalidArgument if a sequence is out of range
   * @throws FileFinished if the file is final, and the writer has not reached the sequence
   * @throws QuotaExceeded if a quota has no room, and the writer has not reached the sequence
   * @throws LimitExceeded if the record is too large or the file has too many writers
   * @throws WriterExpired if the name was removed from the file
   */
  public Result appendAfter(long previous, long sequence, byte[] bytes) throws OnceFsException {
    if (previous < 0 || sequence <= previous || sequence > Appender.SEQUENCE_MAX) {
      throw new InvalidArgument(
          "sequence "
              + sequence
              + " cannot follow "
              + previous
              + "; sequences increase from 1 to "
              + Appender.SEQUENCE_MAX);
    }
    if (bytes.length > Limits.RECORD_BYTES_MAX) {
      throw new LimitExceeded(
          "a record has at most " + Limits.RECORD_BYTES_MAX + " bytes", Limits.RECORD_BYTES_MAX);
    }
    SharedWriterSession.Result result =
        ExceptionMapper.await(
            session.appendAfter(previous, sequence, Slice.copyOf(bytes, 0, bytes.length)));
    Outcome outcome =
        switch (result.kind()) {
          case APPENDED -> Outcome.APPENDED;
          case DUPLICATE -> Outcome.DUPLICATE;
          case CONFLICT -> Outcome.CONFLICT;
          case SUPERSEDED -> Outcome.SUPERSEDED;
        };
    return new Result(outcome, result.offset(), result.lastSequence());
  }

  /**
   * Returns whether a sequence is recorded with these bytes, as far as their length and checksum
   * tell. It appends nothing. A record counts even if it was truncated or trimmed since.
   *
   * @throws RecordTrimmed if the writer has reached the sequence, but the file no longer has its
   *     record
   */
  public boolean hasRecorded(long sequence, byte[] bytes) throws OnceFsException {
    try {
      int checksum = Slice.of(bytes).crc32c();
      return ExceptionMapper.await(session.find(sequence))
          .filter(found -> found.length() == bytes.length && found.crc32c() == checksum)
          .isPresent();
    } catch (Truncated cut) {
      throw new RecordTrimmed("the record of sequence " + sequence + " was cut off", sequence);
    }
  }
}
