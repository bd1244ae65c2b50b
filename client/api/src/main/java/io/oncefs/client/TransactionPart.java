package io.oncefs.client;

/**
 * What a transaction appends to one file.
 *
 * @param path the file's path; empty if the file was deleted
 * @param fileId the file's {@linkplain FileInfo#id id}
 * @param offset where the bytes start in the file; -1 if the transaction is not committed or the
 *     part is empty
 * @param length the number of bytes; 0 until the transaction is prepared or committed
 */
public record TransactionPart(String path, long fileId, long offset, long length) {}
