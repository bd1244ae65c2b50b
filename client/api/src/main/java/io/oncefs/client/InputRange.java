package io.oncefs.client;

/**
 * Consecutive records of one file, which one reader has {@linkplain RecordReader#plan planned} for
 * another to {@linkplain RecordReader#assign(InputRange) read}.
 *
 * @param path the path that the file had when they were planned
 * @param from the position before the first record
 * @param to the position after the last record
 */
public record InputRange(String path, InputPosition from, InputPosition to) {}
