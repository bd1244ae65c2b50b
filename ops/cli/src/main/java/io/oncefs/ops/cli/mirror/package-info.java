/** The commands that run, show and promote mirrors. */
@NullMarked
package io.oncefs.ops.cli.mirror;

import org.jspecify.annotations.NullMarked;
