/**
 * Transactions: the masters stage their parts in hidden files, and decide them in the log.
 *
 * <p>A small transaction still begins with a log entry. {@code id()}, {@code isDuplicate()} and the
 * fencing of an earlier holder of the name all take effect when it begins. Sending the name with
 * the commit would save that entry, and change those answers.
 */
@NullMarked
package io.oncefs.master.core.transactions;

import org.jspecify.annotations.NullMarked;
