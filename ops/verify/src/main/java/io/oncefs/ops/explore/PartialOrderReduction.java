package io.oncefs.ops.explore;

/**
 * Selects steps that a reduced {@link World} takes immediately, because every later ordering leads
 * to the same state. Such a step is enabled, cannot be disabled, and commutes with every step that
 * could precede it: a persistent set of one. Every step uses something up, so none is postponed
 * forever. Only servers that can no longer crash qualify.
 *
 * <ul>
 *   <li>A replica that is {@link Stage#CLOSED} refuses every prepare and every writer, fenced or
 *       sealed alike, and stays as it is. Its answers have a stream of their own.
 *   <li>Such a replica seals itself, by the decision or by the question for the writer table that
 *       holds it, and then answers fences differently: at once only if no fence will ask any more
 *       where it stands. The question is not answered at once to a server that may crash: it might
 *       have ended without knowing the table.
 *   <li>A primary that has {@link Stage#RESIGNED} keeps writers waiting and refuses them in the
 *       end, whenever they came; and a replica's refusal can make it resign no second time.
 *   <li>One that has {@link Stage#ENDED} has told all it ever tells. Votes change nothing that is
 *       asked of it any more.
 * </ul>
 *
 * <p>Tests in small scopes check that the final disks, log and oracle are the same with and without
 * this reduction.
 */
final class PartialOrderReduction {
  private PartialOrderReduction() {}

  /** Whether a message that comes next on its stream is heard at once. */
  static boolean isHeardAtOnce(World world, int[] state, MessageFacts.Of of) {
    int crashing = world.crashing(state);
    if (of.server() == crashing) {
      return false;
    }
    boolean fetch = of.kind() == MessageFacts.Kind.FETCH;
    if (fetch && crashing != World.NOBODY && of.asker() == crashing) {
      return false;
    }
    return switch (world.stage(state, of.server())) {
      case OPEN -> false;
      case CLOSED -> !fetch || isSettled(world, state, of.server());
      case RESIGNED ->
          of.kind() == MessageFacts.Kind.APPEND || of.kind() == MessageFacts.Kind.REFUSAL;
      case ENDED -> true;
    };
  }

  /** Whether a server hears of the decision at once. */
  static boolean isToldAtOnce(World world, int[] state, int server) {
    if (!world.masters(state).mayTell(server) || server == world.crashing(state)) {
      return false;
    }
    Stage stage = world.stage(state, server);
    return stage == Stage.ENDED || (stage == Stage.CLOSED && isSettled(world, state, server));
  }

  /** Whether no fence will ask any more where the server stands. */
  private static boolean isSettled(World world, int[] state, int server) {
    Masters.View masters = world.masters(state);
    return !masters.isSealing(world.scope()) || (masters.answered() & 1 << server) != 0;
  }
}
