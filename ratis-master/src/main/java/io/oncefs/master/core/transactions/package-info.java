/** Transactions: the masters stage their parts in hidden files, and decide them in the log. */
@NullMarked
package io.oncefs.master.core.transactions;

import org.jspecify.annotations.NullMarked;
