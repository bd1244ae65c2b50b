package io.oncefs.ops.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminGuardTest {
  private static final List<String> NO_TOKEN = List.of("Bearer ");

  /** {@code replace-master} runs on the host of the lost master, and calls the leader. */
  @Test
  void withoutATokenAcceptsOnlyLocalAndMasterHosts() throws Exception {
    InetAddress master = InetAddress.getByName("203.0.113.1");
    AdminGuard guard = new AdminGuard("", master::equals);
    assertNull(guard.refusal(NO_TOKEN, master));
    assertNull(guard.refusal(NO_TOKEN, InetAddress.getLoopbackAddress()));
    HttpResponse refused = guard.refusal(NO_TOKEN, InetAddress.getByName("203.0.113.2"));
    assertNotNull(refused);
    assertEquals(403, refused.status());
  }

  @Test
  void withATokenRequiresItFromEveryCaller() throws Exception {
    InetAddress master = InetAddress.getByName("203.0.113.1");
    AdminGuard guard = new AdminGuard("sesame", master::equals);
    assertNotNull(guard.refusal(NO_TOKEN, master));
    assertNotNull(guard.refusal(NO_TOKEN, InetAddress.getLoopbackAddress()));
    assertNull(guard.refusal(List.of("Bearer sesame"), InetAddress.getByName("203.0.113.2")));
  }
}
