/**
 * A master's directory: its identity, vote, voters, log and snapshot files, and their recovery at
 * start.
 */
@NullMarked
package io.oncefs.master.ratis.storage;

import org.jspecify.annotations.NullMarked;
