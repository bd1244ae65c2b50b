package io.oncefs.ops.bucket;

import io.oncefs.common.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * Reads the keys or the role of a tier from a file in the format of AWS's credentials file. No
 * message repeats the file's content, and no other source of credentials is tried.
 */
final class CredentialsFile {
  private static final int BYTES_MAX = 1 << 20;

  private static final Pattern USED_LINE =
      Pattern.compile(
          "(?i)(?:export\\s+)?(aws_(?:access_key_id|secret_access_key|session_token)|credential_source|credential_endpoint|(?:aws_)?(?:role_arn|web_identity_token_file|ca_bundle)|addressing_style|proxy)\\s*=(.*)");

  private CredentialsFile() {}

  static TierAccess read(String file, String tier) throws IOException {
    if (file.isEmpty()) {
      throw new IOException("it has no credentials; set oncefs.chunkserver.tier-credentials");
    }
    Optional<Profile> section = parse(file).profile(tier);
    Function<String, String> property =
        name ->
            section.flatMap(each -> each.property(name)).map(CredentialsFile::unquoted).orElse("");
    Function<String, IOException> invalid =
        problem -> new IOException("in section [" + tier + "] of " + file + ", " + problem);
    TierAccess.Role role = roleOf(property, invalid);
    Boolean pathStyle =
        switch (property.apply("addressing_style").toLowerCase(Locale.ROOT)) {
          case "", "auto" -> null;
          case "path" -> true;
          case "virtual" -> false;
          default -> throw invalid.apply("addressing_style must be path or virtual");
        };
    String proxy = property.apply("proxy");
    if (!proxy.isEmpty() && !isProxy(proxy)) {
      throw invalid.apply("proxy has the form http://[USER:PASSWORD@]HOST:PORT");
    }
    return new TierAccess(
        role == null ? keysOf(property, file, tier) : null,
        role,
        besideFile(file, property.apply("ca_bundle")),
        pathStyle,
        proxy);
  }

  private static boolean isProxy(String text) {
    try {
      URI url = new URI(text);
      return text.matches("http://([^/@:]+:[^/@]*@)?[^/@]+:[0-9]+/?")
          && url.getPort() > 0
          && url.getPort() <= HostPort.PORT_MAX;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }

  private static String besideFile(String file, String path) {
    return path.isEmpty() ? "" : Path.of(file).resolveSibling(path).toString();
  }

  private static TierAccess.@Nullable Role roleOf(
      Function<String, String> property, Function<String, IOException> invalid) throws IOException {
    TierAccess.Source source =
        switch (property
            .apply("credential_source")
            .toLowerCase(Locale.ROOT)
            .replaceAll("[-_ ]", "")) {
          case "" ->
              property.apply("web_identity_token_file").isEmpty()
                  ? null
                  : TierAccess.Source.WEB_IDENTITY;
          case "webidentity" -> TierAccess.Source.WEB_IDENTITY;
          case "container", "ecscontainer" -> TierAccess.Source.CONTAINER;
          case "instance", "ec2instancemetadata" -> TierAccess.Source.INSTANCE;
          default ->
              throw invalid.apply("credential_source must be web_identity, container or instance");
        };
    if (source == null) {
      return null;
    }
    String endpoint = property.apply("credential_endpoint");
    if (!property.apply(ProfileProperty.AWS_ACCESS_KEY_ID).isEmpty()) {
      throw invalid.apply("give either an access key or a credential_source");
    } else if (source != TierAccess.Source.WEB_IDENTITY && !property.apply("role_arn").isEmpty()) {
      throw invalid.apply("role_arn needs credential_source = web_identity");
    } else if (!endpoint.matches("|https?://[A-Za-z0-9.:\\[\\]-]+/?")) {
      throw invalid.apply(
          "credential_endpoint has the form https://HOST[:PORT] or http://HOST[:PORT]");
    }
    return new TierAccess.Role(
        source,
        property.apply("role_arn"),
        property.apply("web_identity_token_file"),
        endpoint.replaceFirst("/$", ""));
  }

  private static AwsCredentials keysOf(Function<String, String> property, String file, String tier)
      throws IOException {
    String id = property.apply(ProfileProperty.AWS_ACCESS_KEY_ID);
    String secret = property.apply(ProfileProperty.AWS_SECRET_ACCESS_KEY);
    String token = property.apply(ProfileProperty.AWS_SESSION_TOKEN);
    if (id.isBlank() || secret.isBlank()) {
      throw new IOException(
          file
              + " needs a section ["
              + tier
              + "] with the lines aws_access_key_id = ID and aws_secret_access_key = SECRET, or"
              + " with a credential_source, in UTF-8");
    } else if (!(id + secret + token).chars().allMatch(each -> each >= ' ' && each <= '~')) {
      throw new IOException(
          "a key in section ["
              + tier
              + "] of "
              + file
              + " has a character that is not printable ASCII");
    }
    return token.isEmpty()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  /** Returns the names of the file's sections. There are none if there is no file. */
  static List<String> tiers(String file) throws IOException {
    return file.isEmpty() || Files.notExists(Path.of(file))
        ? List.of()
        : List.copyOf(parse(file).profiles().keySet());
  }

  private static String unquoted(String value) {
    return value.replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  /**
   * Returns a line with its name as the SDK spells it, or an empty text if the line is not used.
   */
  private static String normalized(String line) {
    Matcher used = USED_LINE.matcher(line);
    if (!used.matches()) {
      return line.startsWith("[") ? line : "";
    }
    return used.group(1).toLowerCase(Locale.ROOT).replaceFirst("^aws_(?=role|web|ca_)", "")
        + " ="
        + used.group(2);
  }

  private static ProfileFile parse(String file) throws IOException {
    String text;
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
    } catch (NoSuchFileException missing) {
      throw new IOException("its credentials file " + file + " does not exist", missing);
    } catch (IOException unreadable) {
      throw new IOException("its credentials file " + file + " cannot be read", unreadable);
    }
    // The SDK rejects a byte order mark, takes an indented line for the continuation of a value,
    // and logs a line that it does not understand.
    String clean =
        text.replace("\uFEFF", "")
            .lines()
            .map(String::strip)
            .map(CredentialsFile::normalized)
            .filter(line -> !line.isEmpty())
            .collect(Collectors.joining("\n"));
    try {
      return ProfileFile.builder().content(clean).type(ProfileFile.Type.CREDENTIALS).build();
    } catch (IllegalArgumentException | IllegalStateException malformed) {
      throw new IOException(file + " must have its keys below lines of the form [TIER]");
    }
  }
}
