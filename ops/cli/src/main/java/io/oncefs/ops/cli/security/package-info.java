/** The commands for certificates, permissions and tokens. */
@NullMarked
package io.oncefs.ops.cli.security;

import org.jspecify.annotations.NullMarked;
