package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.gateway.stream.StreamError;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A body as it was sent. Its size after decompression and in UTF-8 is measured first, without
 * keeping the bytes. So a body that expands too far takes no memory, and any other can wait for the
 * memory that it needs.
 */
public final class EncodedBody {
  /** The most bytes of a body, both as it is sent and once it is decoded. */
  public static final int BYTES_MAX = 32 << 20;

  private final byte[] sent;
  private final ContentEncoding encoding;
  private final Charset charset;
  private final int size;

  /**
   * Measures a body, and refuses it if it is too large or cannot be decompressed.
   *
   * @param declared the character set that the request names; null for a binary body
   */
  public EncodedBody(byte[] sent, ContentEncoding encoding, @Nullable Charset declared)
      throws StreamError {
    this.sent = sent;
    this.encoding = encoding.of(sent);
    try {
      int decompressed =
          this.encoding == ContentEncoding.IDENTITY ? sent.length : copy(UTF_8, null);
      this.charset = declared == null ? UTF_8 : chooseCharset(declared);
      this.size = charset.equals(UTF_8) ? decompressed : copy(charset, null);
    } catch (StreamError tooLarge) {
      throw tooLarge;
    } catch (IOException malformed) {
      throw StreamError.badRequest(
          "the body cannot be decompressed: "
              + Objects.toString(malformed.getMessage(), "it ends too early"));
    }
  }

  /** Returns the length of the decoded body. */
  int size() {
    return size;
  }

  /** Returns how many bytes {@link #decode} allocates. */
  int memoryBytes() {
    return isDecoded() ? 0 : size;
  }

  private boolean isDecoded() {
    return encoding == ContentEncoding.IDENTITY && charset.equals(UTF_8);
  }

  byte[] decode() throws IOException {
    if (isDecoded()) {
      return sent;
    }
    byte[] decoded = new byte[size];
    var _ = copy(charset, decoded);
    return decoded;
  }

  /**
   * A byte order mark counts most. Some HTTP libraries name their default for any body, so the
   * header counts least.
   */
  private Charset chooseCharset(Charset declared) throws IOException {
    String start;
    try (InputStream in = encoding.open(sent)) {
      start = HexFormat.of().formatHex(in.readNBytes(4));
    }
    if (start.equals("fffe0000") || start.equals("0000feff")) {
      return requireValid(Charset.forName("UTF-32"));
    } else if (start.startsWith("fffe") || start.startsWith("feff")) {
      return requireValid(UTF_16);
    }
    // Text in ISO 2022 has only 7 bits, so it always looks like UTF-8.
    if (declared.equals(UTF_8)
        || start.startsWith("efbbbf")
        || (!declared.name().contains("2022") && isValid(UTF_8, false))) {
      return UTF_8;
    }
    // Read as UTF-8, each line with invalid bytes keeps them in Base64.
    return declared.name().startsWith("UTF-")
        ? requireValid(declared)
        : isValid(declared, true) ? declared : UTF_8;
  }

  /** Lines in these character sets cannot be told apart without decoding them. */
  private Charset requireValid(Charset wide) throws IOException {
    if (!isValid(wide, true)) {
      throw StreamError.badRequest("the body is not valid " + wide.name());
    }
    return wide;
  }

  /**
   * @param allowsZeros false to refuse the zeros that UTF-16 has when it is read as UTF-8
   */
  private boolean isValid(Charset candidate, boolean allowsZeros) throws IOException {
    char[] block = new char[4 << 10];
    try (Reader strict = new InputStreamReader(encoding.open(sent), candidate.newDecoder())) {
      for (int count = strict.read(block); count >= 0; count = strict.read(block)) {
        if (!allowsZeros && new String(block, 0, count).indexOf(0) >= 0) {
          return false;
        }
      }
      return true;
    } catch (CharacterCodingException other) {
      return false;
    }
  }

  /** Decodes the body into an array, if one is given, and returns its length. */
  private int copy(Charset from, byte @Nullable [] target) throws IOException {
    BoundedOutput out = new BoundedOutput(target);
    try (InputStream in = encoding.open(sent)) {
      if (from.equals(UTF_8)) {
        in.transferTo(out);
      } else {
        try (Writer utf8 = new OutputStreamWriter(out, UTF_8)) {
          new InputStreamReader(in, from).transferTo(utf8);
        }
      }
    }
    return out.length;
  }

  private static final class BoundedOutput extends OutputStream {
    private final byte @Nullable [] target;
    private int length;

    BoundedOutput(byte @Nullable [] target) {
      this.target = target;
    }

    @Override
    public void write(int one) throws StreamError {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws StreamError {
      if (count > BYTES_MAX - length) {
        throw new StreamError(
            413,
            "a body has at most "
                + BYTES_MAX
                + " bytes after decompression, in UTF-8; send smaller batches");
      } else if (target != null) {
        System.arraycopy(bytes, offset, target, length, count);
      }
      length += count;
    }
  }
}
