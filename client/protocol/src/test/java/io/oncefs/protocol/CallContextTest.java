package io.oncefs.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.CallContext.Role;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallContextTest {
  @Test
  void everyRequestDeclaresWhoMaySendIt() {
    assertEquals(
        List.of(),
        Stream.of(ChunkRequest.class, MasterRequest.class)
            .flatMap(CallContextTest::records)
            .filter(type -> !CallContext.UNAUTHENTICATED.maySend(type))
            .toList());
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(CallContextTest::records)
        : Stream.of(type);
  }

  @Test
  void aClientMayReadButNeitherFenceNorAdminister() {
    CallContext client = new CallContext("app", Set.of(Role.CLIENT));

    assertTrue(client.maySend(new MasterRequest.Witnessed(new MasterRequest.Stat("/"))));
    assertFalse(client.maySend(new ChunkRequest.Fence(new ChunkId(1))));
    assertFalse(client.maySend(new MasterRequest.SwitchBalancing(false)));
  }
}
