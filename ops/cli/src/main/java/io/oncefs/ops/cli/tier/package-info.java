/** The commands for tiers and storage policies. */
@NullMarked
package io.oncefs.ops.cli.tier;

import org.jspecify.annotations.NullMarked;
