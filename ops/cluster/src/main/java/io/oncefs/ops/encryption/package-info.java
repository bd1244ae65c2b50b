/** Keeps the command line and the gateway from copying encrypted files into clear text. */
@NullMarked
package io.oncefs.ops.encryption;

import org.jspecify.annotations.NullMarked;
