package io.oncefs.client;

/**
 * Bytes of an input that a reader has passed without delivering them.
 *
 * @param offset where they begin in the file
 * @param length their number; -1 if it is not known, because they were cut off or removed
 * @param message says why they were skipped, and where the reader continues
 * @see ConsumerOptions#onSkip
 */
public record SkippedBytes(String path, long offset, long length, String message) {}
