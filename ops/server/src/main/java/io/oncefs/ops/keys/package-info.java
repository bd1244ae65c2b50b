/** Keeps the named keys that encrypt images, in a file or in Vault's transit engine. */
@NullMarked
package io.oncefs.ops.keys;

import org.jspecify.annotations.NullMarked;
