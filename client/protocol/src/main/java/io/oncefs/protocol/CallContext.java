package io.oncefs.protocol;

import java.util.Collections;
import java.util.Set;

/**
 * Who sent a request. The transport gives it to the service with every request.
 *
 * @param principal the caller's name, for messages and logs
 * @param roles what the caller may act as
 */
public record CallContext(String principal, Set<Role> roles) {
  /** A caller on a connection without authentication, who is trusted in every role. */
  public static final CallContext UNAUTHENTICATED =
      new CallContext("anonymous", Set.of(Role.values()));

  private static final ClassValue<Set<Role>> SENDERS =
      new ClassValue<>() {
        @Override
        protected Set<Role> computeValue(Class<?> type) {
          SentBy declared = type.getAnnotation(SentBy.class);
          return declared == null ? Set.of() : Set.of(declared.value());
        }
      };

  /** The kinds of callers. */
  public enum Role {
    CLIENT,
    ADMIN,
    CHUNKSERVER,
    MASTER
  }

  public CallContext {
    roles = Set.copyOf(roles);
  }

  /** Whether the request's {@link SentBy} names one of the caller's roles. */
  public boolean maySend(ChunkRequest request) {
    return maySend(request.getClass());
  }

  /** The same for a request to a master. A witnessed read needs what the read itself needs. */
  public boolean maySend(MasterRequest request) {
    return maySend(
        (request instanceof MasterRequest.Witnessed read ? read.look() : request).getClass());
  }

  boolean maySend(Class<?> type) {
    return !Collections.disjoint(SENDERS.get(type), roles);
  }

  /** The message for a request that the caller may not send. */
  public String refusal(Object request) {
    return principal + " may not send " + request.getClass().getSimpleName();
  }
}
