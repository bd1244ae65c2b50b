package io.oncefs.ops.bucket;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * Reads the keys of a tier from a file in the format of AWS's credentials file. No message repeats
 * the file's content, and no other source of credentials is tried.
 */
final class CredentialsFile {
  private static final int BYTES_MAX = 1 << 20;

  private static final Pattern USED_LINE =
      Pattern.compile("\\[.*|aws_(access_key_id|secret_access_key|session_token)\\s*=.*");

  private CredentialsFile() {}

  static AwsCredentials read(String file, String tier) throws IOException {
    if (file.isEmpty()) {
      throw new IOException("it has no credentials; set oncefs.chunkserver.tier-credentials");
    }
    Optional<Profile> section = parse(file).profile(tier);
    Function<String, String> property =
        name ->
            section.flatMap(each -> each.property(name)).map(CredentialsFile::unquoted).orElse("");
    String id = property.apply(ProfileProperty.AWS_ACCESS_KEY_ID);
    String secret = property.apply(ProfileProperty.AWS_SECRET_ACCESS_KEY);
    String token = property.apply(ProfileProperty.AWS_SESSION_TOKEN);
    if (id.isBlank() || secret.isBlank()) {
      throw new IOException(
          file
              + " needs a section ["
              + tier
              + "] with the lines aws_access_key_id = ID and aws_secret_access_key = SECRET, in"
              + " UTF-8");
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
            .filter(USED_LINE.asMatchPredicate())
            .collect(Collectors.joining("\n"));
    try {
      return ProfileFile.builder().content(clean).type(ProfileFile.Type.CREDENTIALS).build();
    } catch (IllegalArgumentException | IllegalStateException malformed) {
      throw new IOException(file + " must have its keys below lines of the form [TIER]");
    }
  }
}
