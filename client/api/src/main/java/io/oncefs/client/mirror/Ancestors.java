package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.CopyLimit;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows the permissions of the directories above a mirrored tree and above its copy. They are not
 * copied, so the top of the copy must keep out whom those of the source keep out.
 */
final class Ancestors {
  private final Link link;
  private List<Permission> aboveSource = List.of();
  private final Consumer<String> warn;
  private List<Permission> aboveTarget = List.of();

  /** The permission of the copy's top; null if it is no earlier original. */
  private @Nullable Permission present;

  private boolean isFirstCopy;
  private boolean warned;

  Ancestors(Link link, Consumer<String> warn) {
    this.link = link;
    this.warn = warn;
  }

  /** Returns the permissions of the root directory and of each component of a path. */
  static CompletableFuture<List<Permission>> permissions(
      String path, Function<MasterRequest, CompletableFuture<MasterReply.Permissions>> ask) {
    return above(path, ask)
        .thenCompose(all ->
            ask.apply(new MasterRequest.GetPermission(path))
                .thenApply(
                    reply -> Stream.concat(all.stream(), Stream.of(reply.permission())).toList()));
  }

  private static String parentOf(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  /** Reads the permissions again. */
  CompletableFuture<Void> refresh() {
    return above(
            link.settings.source(),
            request -> link.askSource(request, MasterReply.Permissions.class))
        .thenCompose(this::readTarget);
  }

  private CompletableFuture<Void> readTarget(List<Permission> source) {
    return permissions(
            link.settings.target(),
            request -> link.askTarget(request, MasterReply.Permissions.class))
        .thenAccept(target -> {
          aboveSource = source;
          aboveTarget = target.subList(0, target.size() - 1);
          present = isFirstCopy ? null : target.get(target.size() - 1);
        });
  }

  /** Notes that the target has never been the source, so that its own permission means nothing. */
  void onFirstCopy() {
    isFirstCopy = true;
  }

  private static CompletableFuture<List<Permission>> above(
      String path, Function<MasterRequest, CompletableFuture<MasterReply.Permissions>> ask) {
    return path.equals("/") ? completedFuture(List.of()) : permissions(parentOf(path), ask);
  }

  /**
   * Returns the permission for the top of the copy. If a mirror is reversed, the source's top may
   * be a narrowed copy of the target's, which then stays as it is.
   *
   * @param chosen whether a user has just set the source's permission
   */
  Permission limit(Permission top, boolean chosen) {
    if (!chosen
        && present != null
        && CopyLimit.of(present, aboveTarget, aboveSource, "").equals(top)
        && !present.equals(top)) {
      return present;
    }
    Permission limit = CopyLimit.of(top, aboveSource, aboveTarget, "");
    present = null;
    if (!limit.equals(top) && !warned) {
      warned = true;
      warn.accept(
          link.settings.target()
              + " has "
              + limit
              + ", because a directory above the source keeps users out; to keep the source's"
              + " permissions, give the directories above the target the same ones");
    }
    return limit;
  }
}
