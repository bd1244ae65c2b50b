package io.oncefs.master.tables;

/**
 * Encodes and decodes values.
 *
 * <p>{@code decode(encode(v))} equals {@code v}. Equal values have equal bytes on every machine,
 * because the tables of all masters are compared byte for byte. An implementation is stateless and
 * thread-safe. {@code decode} throws {@link IllegalArgumentException} for bytes that {@code encode}
 * cannot have produced.
 */
public interface Codec<T> {
  byte[] encode(T value);

  T decode(byte[] bytes);
}
