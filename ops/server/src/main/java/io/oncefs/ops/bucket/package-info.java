/** Reaches the buckets of tiers with the AWS SDK. */
@NullMarked
package io.oncefs.ops.bucket;

import org.jspecify.annotations.NullMarked;
