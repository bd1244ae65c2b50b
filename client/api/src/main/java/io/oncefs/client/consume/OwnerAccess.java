package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps an administrator's reset from telling a cursor's owner about files that the owner cannot
 * list. A client does not know the groups of another user, so access must not depend on them.
 */
final class OwnerAccess {
  private OwnerAccess() {}

  /** Fails unless the caller owns the cursor, or the cursor's owner can find all these files. */
  static CompletableFuture<Boolean> require(
      InputContext context, String cursor, InputPath input, List<InputFile> files) {
    if (!context.secure()) {
      return completedFuture(true);
    }
    return context
        .session()
        .ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class)
        .thenCompose(
            caller ->
                permissionOf(context, cursor)
                    .thenCompose(
                        permission -> {
                          String owner = permission.owner();
                          if (owner.equals(caller.principal())
                              || owner.equals("admin")
                              || owner.startsWith("admin@")) {
                            return completedFuture(true);
                          }
                          return Steps.forEach(
                              List.copyOf(neededBits(input, files).entrySet()),
                              each ->
                                  Steps.recover(
                                      check(context, owner, each.getKey(), each.getValue()),
                                      InputPath.ABSENT,
                                      () -> completedFuture(true)));
                        }));
  }

  /** Returns the access that each directory above these files must give. */
  private static Map<String, Integer> neededBits(InputPath input, List<InputFile> files) {
    Map<String, Integer> needed = new TreeMap<>();
    for (InputFile each : files) {
      String path = each.path();
      for (int end = path.lastIndexOf('/'); end >= 0; end = path.lastIndexOf('/', end - 1)) {
        String directory = path.substring(0, Math.max(1, end));
        needed.put(
            directory, Permission.TRAVERSE | (input.contains(directory) ? Permission.READ : 0));
      }
    }
    return needed;
  }

  private static CompletableFuture<Boolean> check(
      InputContext context, String owner, String directory, int bits) {
    return permissionOf(context, directory)
        .thenCompose(
            permission ->
                permission.allowsInAnyGroup(owner, bits)
                    ? completedFuture(true)
                    : Steps.fail(
                        Failure.Kind.PERMISSION_DENIED,
                        "the cursor would show its owner, "
                            + owner
                            + ", the files in "
                            + directory
                            + " ("
                            + permission
                            + "), which that user may be unable to list; let "
                            + owner
                            + " reset the consumer"));
  }

  private static CompletableFuture<Permission> permissionOf(InputContext context, String path) {
    return context
        .session()
        .ask(new MasterRequest.GetPermission(path), MasterReply.Permissions.class)
        .thenApply(MasterReply.Permissions::permission);
  }
}
