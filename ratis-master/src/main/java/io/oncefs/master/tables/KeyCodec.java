package io.oncefs.master.tables;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Encodes keys. A table is sorted by the encoded keys, compared as unsigned bytes.
 *
 * <p>Encodings are self-delimiting: {@code read} consumes exactly what {@code write} produced, and
 * no encoding is a prefix of another. So keys can be concatenated into a composite key, which sorts
 * by its first component and then by the second. {@link KeyCodecs} provides the standard codecs.
 */
public interface KeyCodec<T> extends Codec<T> {
  void write(T key, ByteArrayOutputStream out);

  /**
   * Reads one key and advances the buffer past it. Throws {@link IllegalArgumentException} if the
   * key is malformed.
   */
  T read(ByteBuffer in);

  @Override
  default byte[] encode(T key) {
    var out = new ByteArrayOutputStream();
    write(key, out);
    return out.toByteArray();
  }

  @Override
  default T decode(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes);
    T key = read(in);
    if (in.hasRemaining()) {
      throw new IllegalArgumentException(in.remaining() + " extra bytes after the key");
    }
    return key;
  }

  /**
   * Adapts this encoding to another type, for example {@code unsignedLong().as(FileId::new,
   * FileId::value)}.
   */
  default <U> KeyCodec<U> as(Function<T, U> wrap, Function<U, T> unwrap) {
    KeyCodec<T> inner = this;
    return new KeyCodec<>() {
      @Override
      public void write(U key, ByteArrayOutputStream out) {
        inner.write(unwrap.apply(key), out);
      }

      @Override
      public U read(ByteBuffer in) {
        return wrap.apply(inner.read(in));
      }
    };
  }
}
