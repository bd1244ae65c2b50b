package io.oncefs.master.service;

import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.service.ServerLevels.Obstacles;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's {@link FeatureLevel} for an administrator, and keeps out the chunkservers
 * that do not support it. Used on the master's loop.
 */
final class FeatureLevelGate {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelGate.class);

  private final ServerLevels servers;
  private final TableViews views;
  private final Proposer proposer;
  private final ReplyFactory replies;

  private int raisesInFlight;

  FeatureLevelGate(
      ServerLevels servers, TableViews views, Proposer proposer, ReplyFactory replies) {
    this.servers = servers;
    this.views = views;
    this.proposer = proposer;
    this.replies = replies;
  }

  /**
   * Returns the refusal of a chunkserver with this newest level, or null if it supports a level.
   */
  static @Nullable Failed refusalOfChunkserver(int supportedLevel, FeatureLevel level) {
    return supportedLevel >= level.number()
        ? null
        : new Failed(
            Code.UPGRADE_REQUIRED,
            String.format(
                Locale.ROOT,
                "the masters need feature level %d, which this chunkserver does not support; start"
                    + " it with the masters' version",
                level.number()));
  }

  /** Runs {@code proceed} if a chunkserver with this newest level may register. */
  void admitChunkserver(int supportedLevel, Runnable proceed, Consumer<MasterReply> answer) {
    Failed outdated = refusalOfChunkserver(supportedLevel, views.read(Counters::level));
    if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
    } else if (outdated != null) {
      answer.accept(outdated);
    } else if (raisesInFlight > 0 && supportedLevel < FeatureLevel.LATEST.number()) {
      answer.accept(new Failed(Code.UNAVAILABLE, "the feature level is being raised"));
    } else {
      proceed.run();
    }
  }

  /** Raises the level if every server supports it. */
  void raise(FeatureLevel level, Consumer<MasterReply> answer) {
    if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
    } else if (views.read(Counters::level).includes(level)) {
      answer.accept(new MasterReply.Noted());
    } else {
      raisesInFlight++;
      Consumer<MasterReply> finish =
          reply -> {
            raisesInFlight--;
            answer.accept(reply);
          };
      servers.check(level, obstacles -> propose(level, obstacles, finish));
    }
  }

  private void propose(FeatureLevel level, Obstacles obstacles, Consumer<MasterReply> answer) {
    if (!obstacles.isEmpty()) {
      answer.accept(
          new Failed(
              Code.UPGRADE_REQUIRED,
              String.format(
                  Locale.ROOT,
                  "the feature level cannot be raised to %d: %s",
                  level.number(),
                  obstacles.describe())));
      return;
    }
    proposer.propose(
        new Command.RaiseFeatureLevel(level),
        result -> {
          if (result instanceof ProposalResult.Applied) {
            LOG.info("the cluster is at feature level {}", level.number());
            answer.accept(new MasterReply.Noted());
          } else {
            answer.accept(replies.to(result));
          }
        });
  }
}
