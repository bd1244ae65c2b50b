package io.oncefs.master.core.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.protocol.MasterRequest;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NamespaceOperationsTest {
  @Test
  void everyChangeHasAnOperation() {
    assertEquals(
        Set.of(MasterRequest.Change.class.getPermittedSubclasses()), NamespaceOperations.types());
  }
}
