package io.oncefs.master.model.command;

import io.oncefs.common.Position;
import io.oncefs.master.model.Replica;
import org.jspecify.annotations.Nullable;

/**
 * One fragment in a logged step.
 *
 * @param at the seal of the fragment's chunk
 * @param replica null if the fragment is lost
 */
public record StoredFragment(Position at, @Nullable Replica replica) {}
