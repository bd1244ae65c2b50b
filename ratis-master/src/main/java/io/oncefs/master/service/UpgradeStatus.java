package io.oncefs.master.service;

import java.util.List;

/**
 * Says what the raise to the lowest served feature level leaves to the operator.
 *
 * @param obstacle why this master cannot raise the level, and so serves nothing; otherwise empty
 * @param pausedRetentions the directories whose retentions the raise has paused
 */
public record UpgradeStatus(String obstacle, List<String> pausedRetentions) {
  public static final UpgradeStatus NONE = new UpgradeStatus("", List.of());
}
