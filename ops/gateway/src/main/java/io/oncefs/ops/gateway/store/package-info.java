/** Keeps S3 buckets and objects as directories and files. It knows nothing of HTTP. */
@NullMarked
package io.oncefs.ops.gateway.store;

import org.jspecify.annotations.NullMarked;
