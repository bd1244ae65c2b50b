package io.oncefs.ops.bucket;

import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.Clock;
import io.oncefs.wire.security.TrustedAuthorities;
import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/**
 * Keeps the SDK's clients and the credentials of roles, for each way to reach a store. Thread-safe.
 */
final class Connections implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final int ATTEMPTS = 2;

  private final Duration timeout;
  private final Clock clock;
  private final Map<List<X509Certificate>, SdkHttpClient> pools = new HashMap<>();
  private final Map<List<?>, S3Client> clients = new HashMap<>();
  private final Map<List<?>, RoleCredentials> roles = new HashMap<>();

  Connections(Duration timeout, Clock clock) {
    this.timeout = timeout;
    this.clock = clock;
  }

  AwsCredentials credentials(Tier tier, TierAccess access) throws IOException {
    TierAccess.Role role = access.role();
    if (role == null) {
      return Objects.requireNonNull(access.keys());
    }
    // Amazon's own services keep their public certificates.
    List<X509Certificate> authorities = role.endpoint().isEmpty() ? List.of() : authorities(access);
    RoleCredentials source;
    synchronized (this) {
      source =
          roles.computeIfAbsent(
              List.of(role, tier.region(), authorities),
              key ->
                  new RoleCredentials(
                      role, tier.region(), () -> pool(authorities), timeout, clock));
    }
    return source.get();
  }

  S3Client client(Tier tier, TierAccess access) throws IOException {
    List<X509Certificate> authorities = authorities(access);
    boolean pathStyle = Objects.requireNonNullElse(access.pathStyle(), !tier.endpoint().isEmpty());
    synchronized (this) {
      return clients.computeIfAbsent(
          List.of(tier.endpoint(), tier.region(), pathStyle, authorities),
          key -> newClient(tier, pathStyle, authorities));
    }
  }

  private static List<X509Certificate> authorities(TierAccess access) throws IOException {
    return access.caFile().isEmpty()
        ? List.of()
        : TrustedAuthorities.read(access.caFile(), "ca_bundle");
  }

  /**
   * Creates a client that reads no profile, asks no metadata service, and takes no endpoint from
   * the environment.
   */
  private S3Client newClient(Tier tier, boolean pathStyle, List<X509Certificate> authorities) {
    return S3Client.builder()
        .region(Region.of(tier.region()))
        .endpointOverride(endpointOf(tier))
        .forcePathStyle(pathStyle)
        .fipsEnabled(false)
        .dualstackEnabled(false)
        .defaultsMode(DefaultsMode.STANDARD)
        .credentialsProvider(AnonymousCredentialsProvider.create())
        .httpClientBuilder(httpBuilder(authorities))
        // Other stores reject the checksums that the SDK sends by default. An image has its own.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .overrideConfiguration(
            client ->
                client
                    .defaultProfileFile(ProfileFile.aggregator().build())
                    .retryStrategy(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                            .maxAttempts(ATTEMPTS)
                            .circuitBreakerEnabled(false)
                            .build()))
        .build();
  }

  /** Returns the connections to token services. */
  private synchronized SdkHttpClient pool(List<X509Certificate> authorities) {
    return pools.computeIfAbsent(authorities, key -> httpBuilder(authorities).build());
  }

  private Apache5HttpClient.Builder httpBuilder(List<X509Certificate> authorities) {
    Apache5HttpClient.Builder builder =
        Apache5HttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(timeout.multipliedBy(3));
    return authorities.isEmpty()
        ? builder
        : builder.tlsTrustManagersProvider(() -> TrustedAuthorities.managers(authorities));
  }

  /**
   * Names Amazon's endpoint too, because the SDK would otherwise prefer {@code AWS_ENDPOINT_URL}.
   */
  private static URI endpointOf(Tier tier) {
    return tier.endpoint().isEmpty()
        ? S3EndpointProvider.defaultProvider()
            .resolveEndpoint(amazon -> amazon.region(Region.of(tier.region())))
            .join()
            .endpointUrl()
            .toUri()
        : URI.create(tier.endpoint());
  }

  @Override
  public synchronized void close() {
    clients.values().forEach(S3Client::close);
    clients.clear();
    pools.values().forEach(SdkHttpClient::close);
    pools.clear();
  }
}
