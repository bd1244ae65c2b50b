package io.oncefs.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
  @Test
  void anOffsetPortKeepsAnIpv6Host() {
    HostPort server = HostPort.parse("[::1]:9640");
    assertEquals(new HostPort("[::1]", 9_640), server);
    assertEquals("[::1]:9642", server.above(2).toString());
    assertEquals("[::1]:9639", server.above(-1).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", "host:", ":1", "host:x", "host:0", "host:65536", "a:1,b:2"})
  void refusesAMalformedAddress(String text) {
    assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "::1",
        "::1:9640",
        "[::1]",
        "[::1:9640",
        "[::g]:1",
        "[::1]x:1",
        "my_host:1",
        "a b:1",
        " a:1",
        "a:1 ",
        "a:+1",
        "a:-1",
        "a:99999999999",
        "a:1:2",
        "-a:1",
        "a..b:1",
        "me@a:1",
        "a?b:1",
        "b\u00fcro:1",
        "127.1:1",
        "256.0.0.1:1",
        "http://a:1",
        "a:1/"
      })
  void refusesAndQuotesAnAddressThatATransportCannotUse(String text) {
    var refused = assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text));
    assertTrue(refused.getMessage().startsWith("'" + text + "' "), refused.getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Node-1.Example:1",
        "example.:1",
        "1a2b3c:1",
        "[0:0:0:0:0:0:0:1]:1",
        "[FD00::A]:1",
        "[::ffff:127.0.0.1]:1",
        "[fe80::1%eth7]:1",
        "0.0.0.0:1"
      })
  void aStoredAddressKeepsItsSpelling(String text) {
    assertEquals(text, HostPort.parse(text).toString());
  }

  @ParameterizedTest
  @CsvSource({"::1,[::1]", "[::1],[::1]", "fd00::,[fd00::]", "LOCALHOST,LOCALHOST"})
  void aHostIsWrittenSoThatAPortCanFollow(String typed, String written) {
    assertEquals(written, HostPort.parseAdvertisedHost(typed));
  }

  @ParameterizedTest
  @CsvSource({
    "'',is not a host",
    "a:1,leave out the port",
    "a:,leave out the port",
    "[::1]:1,leave out the port",
    "http://a,leave out the scheme",
    "my_host,letters",
    "0.0.0.0,wildcard",
    "::,wildcard",
    "[0:0:0:0:0:0:0:0],wildcard",
    "::ffff:0.0.0.0,wildcard",
    "0,four numbers",
    "127.0.0.010,four numbers",
    "::1%lo,zone id",
    "fe80::1,link-local",
    "224.0.0.1,multicast",
    "255.255.255.255,broadcast"
  })
  void aHostThatOthersCannotReachIsNotAdvertised(String typed, String reason) {
    var refused =
        assertThrows(IllegalArgumentException.class, () -> HostPort.parseAdvertisedHost(typed));
    assertTrue(refused.getMessage().contains(reason), refused.getMessage());
  }

  @Test
  void aServerNeedsRoomForAllItsPorts() {
    assertEquals(65_533, HostPort.parseAdvertised("a:65533", 3).port());
    assertThrows(IllegalArgumentException.class, () -> HostPort.parseAdvertised("a:65534", 3));
  }

  @Test
  void usesTheDefaultPortOnlyIfThatIsUnambiguous() {
    assertEquals("a:7", HostPort.parse("a", 7).toString());
    assertEquals("[::1]:7", HostPort.parse("[::1]", 7).toString());
    assertEquals("a:1", HostPort.parse("a:1", 7).toString());
    assertThrows(IllegalArgumentException.class, () -> HostPort.parse("::1:9640", 7));
  }

  @Test
  void refusesAnOffsetBeyondTheLastPort() {
    assertThrows(IllegalArgumentException.class, () -> new HostPort("a", 65_535).above(1));
  }
}
