package io.oncefs.ops.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Finds directories below the user's home directory. */
public final class UserHome {
  private UserHome() {}

  /**
   * Returns a directory below {@code $HOME}, which is what {@code ~} means in a shell. The
   * account's home directory is used instead if {@code $HOME} is not an absolute path, or if only
   * the account's has the wanted entry.
   *
   * @param wanted a path relative to that directory
   */
  public static Path resolve(Map<String, String> environment, String directory, String wanted) {
    Path account = Path.of(System.getProperty("user.home"), directory);
    String variable = environment.getOrDefault("HOME", "");
    if (!variable.startsWith("/")) {
      return account;
    }
    Path home = Path.of(variable, directory);
    return Files.exists(account.resolve(wanted)) && !Files.exists(home.resolve(wanted))
        ? account
        : home;
  }
}
