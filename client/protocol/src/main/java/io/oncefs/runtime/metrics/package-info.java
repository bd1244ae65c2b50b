/** Dropwizard metrics that also count in fixed buckets, which add up across servers. */
@NullMarked
package io.oncefs.runtime.metrics;

import org.jspecify.annotations.NullMarked;
