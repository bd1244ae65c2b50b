/** Reports client events as Dropwizard metrics. */
@NullMarked
package io.oncefs.client.metrics;

import org.jspecify.annotations.NullMarked;
