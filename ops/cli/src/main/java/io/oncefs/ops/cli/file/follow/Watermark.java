package io.oncefs.ops.cli.file.follow;

/**
 * Says which rotated copies come before a generation. It tells files with the same content apart,
 * and says where to continue if the file that was being read is gone. It is stored like a {@link
 * LogPosition}, as the sequence number of an empty record, but under a second writer.
 *
 * @param generation the position's generation, or a later one once the position's file was rotated
 *     and read to its end. The next file then gets this number.
 * @param millis the modification time of the last copy before that generation; 0 if there is none
 */
record Watermark(long generation, long millis) {
  static Watermark ofSequence(long sequence) {
    LogPosition stored = LogPosition.ofSequence(sequence);
    return new Watermark(stored.generation(), stored.offset());
  }

  long sequence() {
    return new LogPosition(generation, millis).sequence();
  }

  Watermark next(long nextMillis) {
    return new Watermark(generation + 1, nextMillis);
  }
}
