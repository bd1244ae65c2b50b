package io.oncefs.master.ratis.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Holds a log segment that Ratis is writing, and simulates what a power failure can leave of it.
 */
public final class UnsyncedLog {
  public static final int PAGE = 4096;

  private static final long FILE_MAX = 1 << 20;
  private static final long PREALLOCATED = 1 << 16;

  private final byte[] bytes;
  private final int begin;

  private UnsyncedLog(byte[] bytes, int begin) {
    this.bytes = bytes;
    this.begin = begin;
  }

  /**
   * Appends an entry of slightly more than this many bytes to the file, and returns its contents.
   */
  public static UnsyncedLog of(Path file, long term, long index, int bytes) throws IOException {
    boolean append = Files.exists(file);
    try (var out =
        new SegmentedRaftLogOutputStream(
            file.toFile(), append, FILE_MAX, PREALLOCATED, ByteBuffer.allocateDirect(1 << 16))) {
      int begin = append ? (int) Files.size(file) : "RaftLog1".length();
      out.write(entry(term, index, "x".repeat(bytes)));
      out.flush();
      return new UnsyncedLog(Files.readAllBytes(file), begin);
    }
  }

  /** Appends such an entry after the last one of the log in {@code current/}. */
  public static UnsyncedLog appendTo(Path current, int bytes) throws IOException {
    LogEntryProto[] last = new LogEntryProto[1];
    LogRange.read(current, entry -> last[0] = entry);
    Path file = LogRange.open(current).orElseThrow();
    return of(file, last[0].getTerm(), last[0].getIndex() + 1, bytes);
  }

  private static LogEntryProto entry(long term, long index, String command) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setLogData(ByteString.copyFromUtf8(command))
                .setClientId(ClientId.randomId().toByteString())
                .setCallId(index))
        .build();
  }

  /** Returns the contents of the file, which end with zeros. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the offset of the last entry. */
  int begin() {
    return begin;
  }

  /** Returns the offset after the last entry. */
  int end() {
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /** Zeroes the part of the last entry in this range, as if it had never reached the disk. */
  UnsyncedLog without(int from, int to) {
    byte[] damaged = bytes.clone();
    Arrays.fill(damaged, Math.max(begin, from), Math.max(begin, to), (byte) 0);
    return new UnsyncedLog(damaged, begin);
  }

  UnsyncedLog withoutFirstPage() {
    return without(begin, pageOf(begin) + PAGE);
  }

  public UnsyncedLog withoutLastPage() {
    return without(pageOf(end() - 1), end());
  }

  private static int pageOf(int at) {
    return at / PAGE * PAGE;
  }

  UnsyncedLog withAFlippedBit(int bit) {
    byte[] damaged = bytes.clone();
    damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    return new UnsyncedLog(damaged, begin);
  }
}
