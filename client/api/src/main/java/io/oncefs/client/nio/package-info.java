/** Makes {@code oncefs://} paths available through {@link java.nio.file.Files}. */
@NullMarked
package io.oncefs.client.nio;

import org.jspecify.annotations.NullMarked;
