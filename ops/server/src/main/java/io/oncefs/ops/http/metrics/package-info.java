/** Converts Dropwizard metrics to Prometheus families. */
@NullMarked
package io.oncefs.ops.http.metrics;

import org.jspecify.annotations.NullMarked;
