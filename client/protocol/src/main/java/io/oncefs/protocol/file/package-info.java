/** What the masters record about a file or directory. */
@NullMarked
package io.oncefs.protocol.file;

import org.jspecify.annotations.NullMarked;
