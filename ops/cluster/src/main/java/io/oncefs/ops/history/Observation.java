package io.oncefs.ops.history;

/**
 * One read of a file from its start, as its caller saw it.
 *
 * @param crc32c the checksum of all bytes read
 */
public record Observation(String file, long invoked, long completed, long length, int crc32c) {}
