/**
 * The master's admin pages that read files, quotas and transactions as their caller. They use the
 * client library.
 */
@NullMarked
package io.oncefs.ops.browse;

import org.jspecify.annotations.NullMarked;
