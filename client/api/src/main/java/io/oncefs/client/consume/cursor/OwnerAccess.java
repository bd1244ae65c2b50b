package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.consume.input.InputPath;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.Steps;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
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
      InputContext context, CursorSnapshot cursor, InputPath input, List<String> files) {
    Permission permission = cursor.permission();
    if (permission == null
        || cursor.isOwnedBy(context.user())
        || User.namesAdministrator(permission.owner())) {
      return completedFuture(true);
    }
    return Steps.forEach(
        List.copyOf(neededBits(input, files).entrySet()),
        each ->
            Steps.unless(
                InputPath.ABSENT,
                check(context, permission.owner(), each.getKey(), each.getValue())));
  }

  /** Returns the access that each directory above these files must give. */
  private static Map<String, Integer> neededBits(InputPath input, List<String> files) {
    Map<String, Integer> needed = new TreeMap<>();
    for (String path : files) {
      for (int end = path.lastIndexOf('/'); end >= 0; end = path.lastIndexOf('/', end - 1)) {
        String directory = path.substring(0, Math.max(1, end));
        needed.put(
            directory, Permission.TRAVERSE | (input.encloses(directory) ? Permission.READ : 0));
      }
    }
    return needed;
  }

  private static CompletableFuture<Boolean> check(
      InputContext context, String owner, String directory, int bits) {
    return context
        .permissionOf(directory)
        .thenCompose(permission ->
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
}
