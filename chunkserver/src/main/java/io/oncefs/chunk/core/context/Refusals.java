package io.oncefs.chunk.core.context;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;

/** Creates the refusals that several classes send, or that have long messages. */
public final class Refusals {
  /** The reply until the masters have registered this generation of the server. */
  public static final Refused NOT_REGISTERED =
      new Refused(
          Code.NOT_REGISTERED,
          0,
          "this server has not registered with the masters yet; try again shortly");

  private Refusals() {}

  public static Refused invalid(String message) {
    return new Refused(Code.INVALID, 0, message);
  }

  public static Refused damaged(long sequence) {
    return new Refused(
        Code.DAMAGED,
        sequence,
        "the bytes of seq " + sequence + " were corrupted in transit; send them again");
  }

  public static Refused fenced(ChunkId chunk) {
    return new Refused(Code.FENCED, 0, chunk + " is fenced or sealed on this server");
  }

  public static Refused diverged(String message) {
    return new Refused(Code.DIVERGED, 0, message);
  }

  public static Refused diskFull(ChunkId chunk) {
    return new Refused(
        Code.DISK_FULL,
        0,
        "no room for another batch of "
            + chunk
            + " on this server; free space there (`oncefs trash empty` frees the space of deleted"
            + " files) or add chunkservers");
  }

  public static Refused notTail(ChunkId chunk) {
    return new Refused(
        Code.NOT_TAIL, 0, chunk + " takes no more appends; ask the master for the file's tail");
  }

  public static Refused notHere(ChunkId chunk) {
    return new Refused(
        Code.NOT_HERE, 0, "this server does not lead " + chunk + "; ask the master where it is");
  }

  public static Refused copying(ChunkId chunk) {
    return new Refused(
        Code.NOT_HERE, 0, chunk + " is still being copied to this server; ask another one");
  }

  public static Refused expired(WriterId writer) {
    return new Refused(
        Code.WRITER_EXPIRED, 0, "the file does not know " + writer + "; open a new appender");
  }

  public static Refused tooManyWriters() {
    return new Refused(
        Code.TOO_MANY_WRITERS,
        Limits.WRITERS_PER_FILE_MAX,
        "the file has "
            + Limits.WRITERS_PER_FILE_MAX
            + " writers, or fewer with long names; those without a name are forgotten an hour after"
            + " they close, next: oncefs writer ls");
  }

  /** Says that a new tail cannot start, because its file has too many writers for the budget. */
  public static Refused noTableMemory(long tableBytes) {
    return new Refused(
        Code.UNAVAILABLE,
        0,
        "the file's writer table needs "
            + (tableBytes >> 10)
            + " KiB, and its chunkserver has used up oncefs.chunkserver.writer-table-bytes; raise"
            + " that, or open fewer writers, next: oncefs writer ls");
  }

  /** Tells the client to retry later on this server. */
  public static Refused busy(ChunkId chunk) {
    return new Refused(
        Code.OVERLOADED,
        Refused.WAITED_TOO_LONG,
        chunk
            + " is waiting for its writer table, another writer's append or a transaction; try"
            + " again");
  }
}
