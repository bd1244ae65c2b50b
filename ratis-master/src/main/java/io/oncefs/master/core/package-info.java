/**
 * The master's state machine, which applies each logged command to the tables. It is pure and
 * deterministic, and every command has a defined result.
 *
 * <p>Feature levels 2 and 3 switch on with their first use, and later ones by command. Programs
 * rely on the first two without any step by an administrator. For later levels, a command keeps the
 * way back open until the administrator closes it.
 */
@NullMarked
package io.oncefs.master.core;

import org.jspecify.annotations.NullMarked;
