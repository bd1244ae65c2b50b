/** The master process: its configuration and wiring. */
@NullMarked
package io.oncefs.master;

import org.jspecify.annotations.NullMarked;
