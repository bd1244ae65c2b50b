package io.oncefs.ops.bucket;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.RateLimiter;
import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.chunk.tier.BucketClient.ObjectRefused;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Printable;
import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** Reaches S3-compatible buckets. It loads the SDK only when a tier is first used. Thread-safe. */
public final class S3BucketClient implements BucketClient, AutoCloseable {

  private static final String NOT_THE_STORE =
      "the answer is a web page, and not the object store's; check the endpoint and any proxy";

  /** The error codes of a store that does not know the caller. */
  private static final Set<String> WRONG_CREDENTIALS =
      Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken");

  private static final Set<Integer> BUSY_STATUSES = Set.of(429, 500, 502, 503, 504);

  /** An upload may be as slow as this, or as its share of the bandwidth limit. */
  private static final long UPLOAD_BYTES_PER_SECOND_MIN = 512 << 10;

  private static final int UPLOADS_SHARING_LIMIT = 16;

  private final TierSettings settings;
  private final Duration timeout;
  private final RateLimiter limiter;
  private final Connections connections;

  /** Thrown if the store's answer means that the same call may succeed later. */
  public static final class Busy extends IOException {
    private static final long serialVersionUID = 1L;

    public Busy(String message) {
      super(message);
    }
  }

  public S3BucketClient(TierSettings settings) {
    this(settings, Duration.ofSeconds(10));
  }

  /**
   * @param timeout the limit of each attempt of a call. An upload gets more time for its bytes.
   */
  S3BucketClient(TierSettings settings, Duration timeout) {
    this.settings = settings;
    this.timeout = timeout;
    this.connections = new Connections(timeout, new RealHost(new HaltOnFault()).clock());
    this.limiter = RateLimiter.create((double) settings.bytesPerSecond());
  }

  @Override
  public void put(Tier tier, String key, Content content) throws IOException {
    var _ = put(tier, key, content, false);
  }

  /** Some stores ignore the condition of an upload, and some refuse it. So it looks first. */
  @Override
  public void putIfAbsent(Tier tier, String key, Content content) throws IOException {
    if (list(tier, key, "", 1).stream().noneMatch(each -> each.key().equals(key))
        && !put(tier, key, content, true)) {
      put(tier, key, content);
    }
  }

  /** Returns false if the store has no conditional uploads. */
  private boolean put(Tier tier, String key, Content content, boolean ifAbsent) throws IOException {
    long bytesPerSecond =
        Math.max(
            1,
            Math.min(
                UPLOAD_BYTES_PER_SECOND_MIN, settings.bytesPerSecond() / UPLOADS_SHARING_LIMIT));
    AwsRequestOverrideConfiguration options =
        options(tier, timeout.plusSeconds(content.length() / bytesPerSecond));
    String checksum = md5Of(content);
    AtomicReference<@Nullable IOException> unreadable = new AtomicReference<>();
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new ContentStream(content, limiter, unreadable::set),
            content.length(),
            "application/octet-stream");
    try {
      client(tier)
          .putObject(
              request ->
                  request
                      .bucket(tier.bucket())
                      .key(tier.prefix() + key)
                      .contentMD5(checksum)
                      .ifNoneMatch(ifAbsent ? "*" : null)
                      .overrideConfiguration(options),
              body);
      return true;
    } catch (SdkException
        | UncheckedIOException
        | IllegalStateException
        | IllegalArgumentException failed) {
      int status =
          ifAbsent && failed instanceof AwsServiceException refused ? refused.statusCode() : 0;
      if (status == 412 || status == 501) {
        return status == 412;
      }
      throw Objects.requireNonNullElseGet(unreadable.get(), () -> failure("an upload", failed));
    }
  }

  /**
   * Returns the header Content-MD5, without which Amazon refuses an upload to a bucket with Object
   * Lock. It costs a second pass over the content, but every store accepts it, unlike a trailing
   * checksum.
   */
  private static String md5Of(Content content) throws IOException {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException missing) {
      throw new IOException("an upload needs MD5, which this JDK lacks", missing);
    }
    for (long offset = 0; offset < content.length(); ) {
      Slice piece = content.read(offset);
      digest.update(piece.buffer());
      offset += piece.length();
    }
    return Base64.getEncoder().encodeToString(digest.digest());
  }

  @Override
  public Slice get(Tier tier, String key, long offset, int length) throws IOException {
    Slice[] range = {Slice.EMPTY};
    getBlocks(tier, key, offset, length, length, (at, block) -> range[0] = block);
    return range[0];
  }

  @Override
  public void getBlocks(
      Tier tier, String key, long offset, int length, int blockBytes, BlockReceiver receiver)
      throws IOException {
    AwsRequestOverrideConfiguration options = options(tier, timeout);
    String range = "bytes=" + offset + "-" + (offset + length - 1);
    try {
      client(tier)
          .getObject(
              request ->
                  request
                      .bucket(tier.bucket())
                      .key(tier.prefix() + key)
                      .range(range)
                      .overrideConfiguration(options),
              (response, body) -> {
                int announced = announcedLength(response, length);
                for (int done = 0; done < announced; done += blockBytes) {
                  receiver.accept(
                      offset + done, readBlock(body, Math.min(blockBytes, announced - done)));
                }
                return response;
              });
    } catch (AwsServiceException refused) {
      // A missing bucket, or a proxy's page, says nothing about the object.
      if (!errorCode(refused).equals("NoSuchKey") && refused.statusCode() != 416) {
        throw objectFailure("a download", refused);
      }
    } catch (SdkException | UncheckedIOException | IllegalArgumentException failed) {
      throw failure("a download", failed);
    }
  }

  private static int announcedLength(GetObjectResponse response, int length) throws IOException {
    requireNoPage(response);
    long announced = Objects.requireNonNullElse(response.contentLength(), (long) length);
    if (announced > length) {
      throw new IOException("the store ignores the range");
    }
    return (int) announced;
  }

  private static Slice readBlock(InputStream body, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (body.readNBytes(bytes, 0, bytes.length) < bytes.length) {
      throw new IOException("the response ended early");
    }
    return Slice.of(bytes);
  }

  @Override
  public List<Entry> list(Tier tier, String prefix, String startAfter, int max) throws IOException {
    AwsRequestOverrideConfiguration options = options(tier, timeout);
    // Health is checked with listings, and no read needs one. So they report a revoked role early.
    connections.requireRenewable(tier, access(tier));
    try {
      // A store may return an empty page that is not the last one.
      for (ListObjectsV2Response page :
          client(tier)
              .listObjectsV2Paginator(request ->
                  request
                      .bucket(tier.bucket())
                      .prefix(tier.prefix() + prefix)
                      .maxKeys(max)
                      .overrideConfiguration(options)
                      .startAfter(startAfter.isEmpty() ? null : tier.prefix() + startAfter))) {
        // The SDK takes any well-formed XML for a listing.
        if (page.isTruncated() == null && page.name() == null && !page.hasContents()) {
          throw new IOException("a listing failed: " + NOT_THE_STORE);
        }
        List<Entry> entries =
            page.contents().stream()
                .filter(each -> each.key() != null && each.key().startsWith(tier.prefix() + prefix))
                .limit(max)
                .map(each ->
                    new Entry(
                        each.key().substring(tier.prefix().length()),
                        Objects.requireNonNullElse(each.size(), 0L)))
                .toList();
        if (!entries.isEmpty()) {
          return entries;
        }
      }
      return List.of();
    } catch (SdkException | UncheckedIOException | IllegalArgumentException failed) {
      throw failure("a listing", failed);
    }
  }

  @Override
  public void delete(Tier tier, String key) throws IOException {
    AwsRequestOverrideConfiguration options = options(tier, timeout);
    try {
      requireNoPage(
          client(tier)
              .deleteObject(request ->
                  request
                      .bucket(tier.bucket())
                      .key(tier.prefix() + key)
                      .overrideConfiguration(options)));
    } catch (SdkException | UncheckedIOException | IllegalArgumentException failed) {
      if (!(failed instanceof AwsServiceException refused
          && errorCode(refused).equals("NoSuchKey"))) {
        throw objectFailure("a deletion", failed);
      }
    }
  }

  /** Fails for the page with which a proxy or a captive portal answers in the store's place. */
  private static void requireNoPage(SdkResponse response) throws IOException {
    SdkHttpResponse http = response.sdkHttpResponse();
    if (http.statusCode() == 200
        && http.firstMatchingHeader("Content-Type")
            .orElse("")
            .toLowerCase(Locale.ROOT)
            .contains("html")
        && !http.firstMatchingHeader("Content-Length").orElse("").equals("0")) {
      throw new IOException(NOT_THE_STORE);
    }
  }

  @Override
  public List<String> inspect(Tier tier) throws IOException {
    return inspect(tier, BucketSettings.Use.TIER);
  }

  private List<String> inspect(Tier tier, BucketSettings.Use use) throws IOException {
    return new BucketSettings(client(tier), tier, use, options(tier, timeout)).warnings();
  }

  /** Like {@link #inspect(Tier)}, for a prefix that holds the masters' archive. */
  public List<String> inspectArchive(Tier bucket) throws IOException {
    return inspect(bucket, BucketSettings.Use.ARCHIVE);
  }

  @Override
  public List<String> tiersWithCredentials() throws IOException {
    return CredentialsFile.tiers(settings.credentialsFile());
  }

  @Override
  public void throttle(int bytes) {
    limiter.acquire(bytes);
  }

  private AwsRequestOverrideConfiguration options(Tier tier, Duration attempt) throws IOException {
    return AwsRequestOverrideConfiguration.builder()
        .credentialsProvider(
            StaticCredentialsProvider.create(connections.credentials(tier, access(tier))))
        .apiCallAttemptTimeout(attempt)
        .build();
  }

  S3Client client(Tier tier) throws IOException {
    return connections.client(tier, access(tier));
  }

  private TierAccess access(Tier tier) throws IOException {
    return CredentialsFile.read(settings.credentialsFile(), tier.name());
  }

  static String errorCode(AwsServiceException refused) {
    String code = refused.awsErrorDetails() == null ? null : refused.awsErrorDetails().errorCode();
    return code != null && code.matches("[\\w.]{1,64}") ? code : "";
  }

  /** Returns {@link ObjectRefused} if the store's answer may concern only the call's object. */
  private static IOException objectFailure(String call, RuntimeException cause) {
    IOException failure = failure(call, cause);
    return cause instanceof AwsServiceException refused && isAboutObject(refused)
        ? new ObjectRefused(String.valueOf(failure.getMessage()))
        : failure;
  }

  private static boolean isAboutObject(AwsServiceException refused) {
    String code = errorCode(refused);
    return switch (refused.statusCode()) {
      case 403, 405, 409 ->
          !code.isEmpty()
              && !WRONG_CREDENTIALS.contains(code)
              && !code.equals("RequestTimeTooSkewed");
      case 400 ->
          code.equals("InvalidRequest") || code.equals("ObjectLocked") || code.startsWith("KMS.");
      default -> false;
    };
  }

  /** Leaves out the store's own message, which may repeat the request's credentials. */
  private static IOException failure(String call, RuntimeException cause) {
    if (cause instanceof AwsServiceException refused) {
      String code = errorCode(refused);
      String meaning =
          switch (code) {
            case "NoSuchBucket" -> ": the bucket does not exist";
            case "InvalidObjectState" -> ": the object is archived";
            case "AccessDenied" -> ": the credentials do not permit it";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> ": the region may be wrong";
            default -> WRONG_CREDENTIALS.contains(code) ? ": the credentials are wrong" : "";
          };
      String message = call + " got HTTP " + (refused.statusCode() + " " + code).strip() + meaning;
      return BUSY_STATUSES.contains(refused.statusCode())
          ? new Busy(message)
          : new IOException(message);
    } else if (cause instanceof ApiCallAttemptTimeoutException
        || cause instanceof ApiCallTimeoutException) {
      return new IOException(call + " timed out");
    }
    Throwable root = Throwables.getRootCause(cause);
    String reason =
        root instanceof UnknownHostException
            ? "unknown host " + root.getMessage()
            : Objects.requireNonNullElse(root.getMessage(), root.toString());
    return new IOException(call + " failed: " + Printable.of(reason));
  }

  @Override
  public void close() {
    connections.close();
  }
}
