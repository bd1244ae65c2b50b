/** The cluster's configuration file, and the server settings that follow from it. */
@NullMarked
package io.oncefs.ops.config;

import org.jspecify.annotations.NullMarked;
