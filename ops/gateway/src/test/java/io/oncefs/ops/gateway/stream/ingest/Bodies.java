package io.oncefs.ops.gateway.stream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.ZstdOutputStream;
import io.oncefs.ops.gateway.stream.ContentType;
import io.oncefs.ops.gateway.stream.StreamError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;

/** Converts bodies for the tests. */
final class Bodies {
  private Bodies() {}

  static ConvertedBody convert(byte[] body, String type, String encoding) throws IOException {
    return convert(body, type, encoding, "");
  }

  /**
   * @param url the end of the URL
   */
  static ConvertedBody convert(byte[] body, String type, String encoding, String url)
      throws IOException {
    ContentType parsed = ContentType.parse(type);
    BodyFormat format = BodyFormat.of(parsed);
    return new ConvertedBody(
        new EncodedBody(
            body,
            ContentEncoding.parse(encoding),
            format == BodyFormat.OTLP_PROTOBUF ? null : parsed.charset()),
        new Conversion(format, url.contains("/v1/logs")));
  }

  /**
   * Returns the lines, and checks that each part is whole lines of valid UTF-8 within the limit.
   */
  static List<String> lines(ConvertedBody body, int partBytesMax) throws IOException {
    StringBuilder text = new StringBuilder();
    body.forEachPart(
        partBytesMax,
        part -> {
          assertTrue(part.length <= partBytesMax);
          assertEquals('\n', part[part.length - 1]);
          text.append(UTF_8.newDecoder().decode(ByteBuffer.wrap(part)));
        });
    byte[] whole = body.asOnePart(partBytesMax);
    if (whole != null) {
      assertEquals(text.toString(), new String(whole, UTF_8));
    }
    return text.toString().lines().toList();
  }

  static List<String> lines(byte[] body, String type) throws IOException {
    return lines(convert(body, type, null), 8 << 20);
  }

  static List<String> lines(String body, String type) throws IOException {
    return lines(body.getBytes(UTF_8), type);
  }

  static int refusal(byte[] body, String type, String encoding) {
    return assertThrows(StreamError.class, () -> convert(body, type, encoding)).status();
  }

  static byte[] compress(byte[] bytes, String encoding) throws IOException {
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    try (OutputStream out =
        switch (encoding) {
          case "gzip" -> new GZIPOutputStream(sent);
          case "deflate" -> new DeflaterOutputStream(sent);
          case "zstd" -> new ZstdOutputStream(sent);
          default -> sent;
        }) {
      out.write(bytes);
    }
    return sent.toByteArray();
  }

  static byte[] join(List<byte[]> parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    parts.forEach(all::writeBytes);
    return all.toByteArray();
  }

  static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  static String text(Random random, int length) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(
          pick(random, "a", "b", " ", "é", "€", "😀", "\"", "\\", "\t", "\u001b", "}", "[", ","));
    }
    return text.toString();
  }
}
