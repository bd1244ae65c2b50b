package io.oncefs.protocol.tier;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Reed-Solomon code. It cuts the image of a chunk into {@code data} fragments and adds {@code
 * parity} more. Any {@code data} fragments of such a stripe give the image back.
 */
public record ErasureCode(int data, int parity) {
  /** The codes that a storage policy may name. */
  public static final List<ErasureCode> ALL =
      List.of(new ErasureCode(3, 2), new ErasureCode(6, 3), new ErasureCode(10, 4));

  /** Returns the code with this {@link #name}, or null if there is none. */
  public static @Nullable ErasureCode named(String name) {
    return name.indexOf('+') < 0
        ? null
        : ALL.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
  }

  /** Lists the codes for a message. */
  public static String names() {
    return ALL.stream().map(ErasureCode::name).collect(Collectors.joining(", "));
  }

  /** Returns a name such as {@code 6+3}, which no tier in a bucket can have. */
  public String name() {
    return data + "+" + parity;
  }

  public int fragments() {
    return data + parity;
  }
}
