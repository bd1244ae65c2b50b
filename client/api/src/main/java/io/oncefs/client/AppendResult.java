package io.oncefs.client;

/**
 * The position of an acknowledged record, which is durable and is in the file exactly once.
 *
 * @param offset the file offset of the record's first byte
 * @param length the record's length in bytes
 * @param sequence the record's sequence within its writer
 * @param duplicate whether the record was already there, from an attempt whose acknowledgement was
 *     lost or from an earlier append of the same sequence
 * @param truncated whether this call repeated an earlier append that a {@linkplain OnceFs#truncate
 *     truncation} has cut off, wholly or in part. It is not appended again. The offset is -1 if it
 *     is no longer known.
 */
public record AppendResult(
    long offset, int length, long sequence, boolean duplicate, boolean truncated) {}
