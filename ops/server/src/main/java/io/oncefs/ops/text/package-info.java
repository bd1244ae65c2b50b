/** How numbers and words are put to people. */
@NullMarked
package io.oncefs.ops.text;

import org.jspecify.annotations.NullMarked;
