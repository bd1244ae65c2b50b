package io.oncefs.client;

/**
 * The owner, group and mode of a file or directory.
 *
 * @param owner empty if it was created without an identity; then only administrators own it
 * @param group empty if it has none
 * @param mode the POSIX permission bits and the sticky bit, such as {@code 0644} or {@code 01777}
 */
public record FilePermissions(String owner, String group, int mode) {}
