/** The S3 gateway daemon. */
@NullMarked
package io.oncefs.ops.gateway;

import org.jspecify.annotations.NullMarked;
