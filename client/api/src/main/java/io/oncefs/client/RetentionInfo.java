package io.oncefs.client;

/**
 * The retention that applies to a file or directory.
 *
 * @param retention the limits
 * @param path where they are set: on the file or directory itself, or on the nearest directory
 *     above it that has any
 */
public record RetentionInfo(Retention retention, String path) {}
