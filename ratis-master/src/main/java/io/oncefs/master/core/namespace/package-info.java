/**
 * The namespace: maps paths to file ids, and stores the attributes of files and directories.
 *
 * <p>Usage is counted only below quotas. Other trees pay nothing when they change, and old tables
 * need no migration. A tree is counted once, in steps, when it gets a quota or is moved below one.
 */
@NullMarked
package io.oncefs.master.core.namespace;

import org.jspecify.annotations.NullMarked;
