package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.Content;
import io.oncefs.ops.gateway.store.Digests;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Supplier;
import org.gaul.s3proxy.blobstore.MD5;
import org.gaul.s3proxy.checksum.FlexChecksum;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.checksums.SdkChecksum;

/** Content that is compared with its announced length and digests while it is streamed. */
final class Payload extends Content {
  private final InputStream in;
  private final long length;
  private final MessageDigest md5 = MD5.newDigest();
  private byte @Nullable [] expectedMd5;
  private @Nullable SdkChecksum sha256;
  private String expectedSha256 = "";
  private @Nullable FlexChecksum algorithm;
  private @Nullable SdkChecksum checksum;

  /**
   * Supplies the expected checksum, and is called at the end because the checksum may be in a
   * trailer. Null if there is nothing to compare.
   */
  private @Nullable Supplier<@Nullable String> expectedChecksum;

  private long count;
  private @Nullable Digests digests;

  /** Creates content of which only the length is known. */
  Payload(InputStream in, long length) {
    this.in = in;
    this.length = length;
  }

  /**
   * Decodes the body of a request.
   *
   * @param signature null if the gateway verifies no signatures
   * @param ownChecksum whether the checksum headers describe this body, and not a whole object
   */
  static Payload of(
      S3Request request,
      InputStream body,
      @Nullable Signature signature,
      String secret,
      boolean ownChecksum)
      throws S3Error {
    String hash = request.headers().getOrDefault("x-amz-content-sha256", "UNSIGNED-PAYLOAD");
    String trailer = request.header("x-amz-trailer");
    boolean chunked = hash.startsWith("STREAMING-");
    long length = request.bytes(chunked ? "x-amz-decoded-content-length" : "content-length");
    if (length < 0 && (chunked || request.header("transfer-encoding") != null)) {
      throw new S3Error(Code.MissingContentLength, "The request must say how long its body is.");
    }
    InputStream decoded = body;
    if (hash.equals("STREAMING-UNSIGNED-PAYLOAD-TRAILER")) {
      decoded = new UnsignedChunks(body, trailer);
    } else if (hash.matches("STREAMING-AWS4-HMAC-SHA256-PAYLOAD(-TRAILER)?")) {
      decoded = Signature.chunks(body, signature, secret, trailer);
    } else if (!hash.matches("UNSIGNED-PAYLOAD|[0-9a-fA-F]{64}")) {
      throw Operation.notImplemented("this value of x-amz-content-sha256");
    }
    Payload payload = new Payload(decoded, Math.max(0, length));
    if (!hash.contains("-")) {
      payload.sha256 = FlexChecksum.SHA256.newChecksum();
      payload.expectedSha256 = hash;
    }
    payload.expectMd5(request.header("content-md5"));
    if (ownChecksum) {
      payload.expectChecksum(request, chunked ? trailer : null);
    }
    return payload;
  }

  private void expectMd5(@Nullable String header) throws S3Error {
    if (header != null && !header.matches("[A-Za-z0-9+/]{22}==")) {
      throw new S3Error(Code.InvalidDigest, "Content-MD5 is not an MD5 digest in Base64.");
    }
    expectedMd5 = header == null ? null : Base64.getDecoder().decode(header);
  }

  private void expectChecksum(S3Request request, @Nullable String trailer) throws S3Error {
    for (FlexChecksum each : FlexChecksum.values()) {
      String value = request.header(each.header());
      if (value != null || each.header().equalsIgnoreCase(trailer)) {
        if (algorithm != null) {
          throw new S3Error(Code.InvalidRequest, "A request can have only one checksum.");
        }
        compute(each);
        if (value != null) {
          expectedChecksum = () -> value;
        } else if (in instanceof UnsignedChunks chunks) {
          // The decoder of signed chunks compares the trailer itself.
          expectedChecksum = chunks::trailer;
        }
      }
    }
    if (trailer != null && algorithm == null) {
      throw Operation.notImplemented("the trailer " + trailer);
    }
  }

  /** Computes this checksum, before the first read. It fails if the client has sent another. */
  void compute(FlexChecksum wanted) throws S3Error {
    if (algorithm != null && algorithm != wanted) {
      throw new S3Error(Code.InvalidRequest, "The upload uses the checksum " + wanted + ".");
    }
    algorithm = wanted;
    checksum = wanted.newChecksum();
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public Digests digests() {
    return Objects.requireNonNull(digests, "the end was not read");
  }

  /** Reads everything into an array of the exact size. */
  byte[] readWhole() throws IOException {
    byte[] bytes = new byte[Math.toIntExact(length)];
    if (readNBytes(bytes, 0, bytes.length) < bytes.length || read() != -1) {
      throw wrongLength();
    }
    return bytes;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int wanted) throws IOException {
    if (digests != null) {
      return -1;
    }
    int read = in.read(target, offset, wanted);
    if (read < 0) {
      digests = verified();
      return read;
    }
    count += read;
    if (count > length) {
      throw wrongLength();
    }
    md5.update(target, offset, read);
    if (sha256 != null) {
      sha256.update(target, offset, read);
    }
    if (checksum != null) {
      checksum.update(target, offset, read);
    }
    return read;
  }

  private S3Error wrongLength() {
    return new S3Error(Code.IncompleteBody, "The body does not have " + length + " bytes.");
  }

  private Digests verified() throws S3Error {
    if (count != length) {
      throw wrongLength();
    }
    if (sha256 != null
        && !HexFormat.of().formatHex(sha256.getChecksumBytes()).equalsIgnoreCase(expectedSha256)) {
      throw new S3Error(
          Code.XAmzContentSHA256Mismatch, "The body does not match x-amz-content-sha256.");
    }
    byte[] digest = md5.digest();
    if (expectedMd5 != null && !Arrays.equals(digest, expectedMd5)) {
      throw new S3Error(Code.BadDigest, "The body does not match Content-MD5.");
    }
    String value =
        checksum == null ? "" : Base64.getEncoder().encodeToString(checksum.getChecksumBytes());
    if (expectedChecksum != null && !value.equals(expectedChecksum.get())) {
      throw new S3Error(Code.BadDigest, "The body does not match its " + algorithm + " checksum.");
    }
    return new Digests(
        HexFormat.of().formatHex(digest), algorithm == null ? "" : algorithm.name(), value);
  }
}
