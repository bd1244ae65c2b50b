/** Parses configuration files and validates their values, for the client and the servers alike. */
@NullMarked
package io.oncefs.common.config;

import org.jspecify.annotations.NullMarked;
