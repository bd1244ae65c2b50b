/**
 * The master's state machine, which applies each logged command to the tables. It is pure and
 * deterministic, and every command has a defined result.
 *
 * <p>Only this package and those below it know the feature levels under the {@link
 * io.oncefs.master.core.LevelFloor}. A lagging follower, a new master and an archive apply the
 * entries of earlier releases, and must get the rows that those wrote.
 */
@NullMarked
package io.oncefs.master.core;

import org.jspecify.annotations.NullMarked;
