/** The changes that clients request, one class each. {@code NamespaceOperations} lists them. */
@NullMarked
package io.oncefs.master.core.operations;

import org.jspecify.annotations.NullMarked;
