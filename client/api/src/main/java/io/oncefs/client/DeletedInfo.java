package io.oncefs.client;

/**
 * An entry of the trash, which {@link OnceFs#undelete(String)} can restore.
 *
 * @param path the path that was deleted; if it was deleted more than once, the latest entry is
 *     listed last
 * @param directory whether it is a directory
 * @param length the bytes in a file's sealed chunks, which can be less than its full length
 * @param deletedMillis the time of the deletion in milliseconds since the Unix epoch, by the
 *     leading master's clock
 * @param leftMillis the milliseconds until the entry expires
 */
public record DeletedInfo(
    String path, boolean directory, long length, long deletedMillis, long leftMillis) {}
