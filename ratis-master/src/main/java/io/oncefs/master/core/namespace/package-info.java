/** The namespace: maps paths to file ids, and stores the attributes of files and directories. */
@NullMarked
package io.oncefs.master.core.namespace;

import org.jspecify.annotations.NullMarked;
