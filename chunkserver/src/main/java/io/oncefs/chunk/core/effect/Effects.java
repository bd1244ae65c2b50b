package io.oncefs.chunk.core.effect;

import io.oncefs.chunk.store.Change;
import io.oncefs.protocol.ChunkReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the effects of one event, in order. */
public final class Effects {
  private List<Effect> effects = new ArrayList<>();

  public void add(Effect effect) {
    effects.add(effect);
  }

  public void reply(Consumer<ChunkReply> to, ChunkReply reply) {
    add(new Effect.Reply(to, reply));
  }

  public void persist(Change change, Effect... then) {
    add(new Effect.Persist(List.of(change), List.of(then)));
  }

  /** Persists several changes atomically. */
  public void persist(List<Change> changes, Effect then) {
    add(new Effect.Persist(changes, List.of(then)));
  }

  /** Runs an effect once all changes so far are durable. */
  public void afterPersist(Effect then) {
    add(new Effect.Persist(List.of(), List.of(then)));
  }

  public void timer(ChunkTimer timer, long delayNanos) {
    add(new Effect.SetTimer(timer, delayNanos));
  }

  public boolean isEmpty() {
    return effects.isEmpty();
  }

  /** Removes and returns the collected effects. */
  public List<Effect> take() {
    List<Effect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }
}
