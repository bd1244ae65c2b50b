/** The commands of transactions. */
@NullMarked
package io.oncefs.ops.cli.transaction;

import org.jspecify.annotations.NullMarked;
