package io.oncefs.ops.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.oncefs.chunk.tier.KeyService.DataKey;
import io.oncefs.chunk.tier.KeyService.KeyUnavailable;
import io.oncefs.common.Checks;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.runtime.Entropy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps keys in a text file, with one line {@code NAME VERSION SECRET} for each version. The secret
 * has 32 bytes in Base64, and wraps data keys with AES Key Wrap. The file is read for each call.
 *
 * <p>Changes are made in place, so the file keeps its owner, its mode and its links, and a crash
 * cannot harm the other lines.
 */
public final class KeyFile implements KeyProvider {
  private static final int BYTES_MAX = 4 << 20;
  private static final int SECRET_BYTES = 32;
  private static final String WRAP = "AES/KW/NoPadding";

  /** A line may begin with the three bytes of a byte order mark, and end with a comment. */
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^(?:\\xEF\\xBB\\xBF)?\\h*+([a-z0-9_-]++)\\h++([1-9][0-9]{0,8})\\h++"
              + "([A-Za-z0-9+/]{43}=?)\\h*+(?:#.*)?$");

  private final String file;
  private final Entropy entropy;

  /** One version in the file, with the range of its text. */
  private record Line(int number, String secret, int start, int end) {}

  private interface Edit {
    void apply(FileChannel channel, String text) throws IOException;
  }

  /**
   * @param file empty if none is configured
   */
  public KeyFile(String file, Entropy entropy) {
    this.file = file;
    this.entropy = entropy;
  }

  @Override
  public String location() {
    return file.isEmpty() ? "the key file, which oncefs.chunkserver.key-file does not name" : file;
  }

  @Override
  public DataKey generate(KeyVersion key) throws KeyUnavailable {
    SecretKey secret = new SecretKeySpec(randomSecret(), "AES");
    try {
      Cipher cipher = Cipher.getInstance(WRAP);
      cipher.init(Cipher.WRAP_MODE, secretOf(key));
      return new DataKey(secret, Base64.getEncoder().encodeToString(cipher.wrap(secret)));
    } catch (GeneralSecurityException unsupported) {
      throw new KeyUnavailable(key, "this JDK cannot wrap keys");
    }
  }

  @Override
  public SecretKey unwrap(KeyVersion key, String wrapped) throws KeyUnavailable {
    try {
      Cipher cipher = Cipher.getInstance(WRAP);
      cipher.init(Cipher.DECRYPT_MODE, secretOf(key));
      byte[] secret = cipher.doFinal(Base64.getDecoder().decode(wrapped));
      Checks.argument(secret.length == SECRET_BYTES, "wrong length");
      return new SecretKeySpec(secret, "AES");
    } catch (GeneralSecurityException | IllegalArgumentException wrong) {
      throw new KeyUnavailable(key, "its secret in " + file + " is not the one that was used");
    }
  }

  private byte[] randomSecret() {
    ByteBuffer bytes = ByteBuffer.allocate(SECRET_BYTES);
    while (bytes.hasRemaining()) {
      bytes.putLong(entropy.nextLong());
    }
    return bytes.array();
  }

  private SecretKey secretOf(KeyVersion key) throws KeyUnavailable {
    List<SecretKey> found;
    try {
      found =
          lines(read(), key.name()).stream()
              .filter(each -> each.number() == key.number())
              .<SecretKey>map(
                  each -> new SecretKeySpec(Base64.getDecoder().decode(each.secret()), "AES"))
              .distinct()
              .toList();
    } catch (IOException unreadable) {
      throw new KeyUnavailable(key, String.valueOf(unreadable.getMessage()));
    }
    if (found.size() != 1) {
      throw new KeyUnavailable(
          key,
          (found.isEmpty() ? "there is no valid line for it in " : "it has different secrets in ")
              + location());
    }
    return found.get(0);
  }

  /** Returns one character for each byte. A missing file is empty. */
  private String read() throws IOException {
    if (file.isEmpty()) {
      return "";
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return new String(in.readNBytes(BYTES_MAX), ISO_8859_1);
    } catch (NoSuchFileException missing) {
      return "";
    } catch (IOException unreadable) {
      throw new IOException(file + " cannot be read" + reason(unreadable), unreadable);
    }
  }

  private static String reason(IOException failed) {
    return failed instanceof AccessDeniedException
        ? ": permission denied"
        : failed instanceof NoSuchFileException
            ? ": its directory does not exist"
            : ": " + failed.getMessage();
  }

  private static List<Line> lines(String text, String name) {
    List<Line> lines = new ArrayList<>();
    for (Matcher line = LINE.matcher(text); line.find(); ) {
      if (line.group(1).equals(name)) {
        lines.add(
            new Line(Integer.parseInt(line.group(2)), line.group(3), line.start(1), line.end()));
      }
    }
    return lines;
  }

  @Override
  public int newest(String name) throws IOException {
    return newest(read(), name);
  }

  private static int newest(String text, String name) {
    return lines(text, name).stream().mapToInt(Line::number).max().orElse(0);
  }

  @Override
  public void addVersion(String name) throws IOException {
    edit(
        (channel, text) -> {
          if (text.indexOf(0) >= 0) {
            throw new IOException("it is not a text file in UTF-8");
          }
          String line =
              name
                  + " "
                  + (newest(text, name) + 1)
                  + " "
                  + Base64.getEncoder().encodeToString(randomSecret())
                  + "\n";
          write(channel, text.length(), text.isEmpty() || text.endsWith("\n") ? line : "\n" + line);
        });
  }

  @Override
  public void eraseBelow(KeyVersion kept) throws IOException {
    erase(kept.name(), kept.number());
  }

  @Override
  public void destroy(String name) throws IOException {
    erase(name, Integer.MAX_VALUE);
  }

  private void erase(String name, int below) throws IOException {
    if (newest(name) > 0) {
      edit(
          (channel, text) -> {
            for (Line each : lines(text, name)) {
              if (each.number() < below) {
                String note = "# " + name + " " + each.number() + " was erased";
                write(
                    channel,
                    each.start(),
                    note + " ".repeat(each.end() - each.start() - note.length()));
              }
            }
          });
    }
  }

  private static void write(FileChannel channel, int offset, String text) throws IOException {
    for (ByteBuffer bytes = ISO_8859_1.encode(text); bytes.hasRemaining(); ) {
      channel.write(bytes, (long) offset + bytes.position());
    }
  }

  /** Changes the file under a lock, and syncs it. A new file is readable only by its owner. */
  private void edit(Edit edit) throws IOException {
    if (file.isEmpty()) {
      throw new IOException("there is no key file; set oncefs.chunkserver.key-file");
    }
    Path path = Path.of(file).toAbsolutePath();
    try (FileChannel channel =
        FileChannel.open(
            path,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      // Closing the channel releases the lock.
      FileLock unused = channel.lock();
      if (channel.size() > BYTES_MAX / 2) {
        throw new IOException("it is too large");
      }
      // Closing another descriptor of the file would release the lock too.
      edit.apply(channel, new String(Channels.newInputStream(channel).readAllBytes(), ISO_8859_1));
      channel.force(true);
      DurableFiles.forceParent(path);
    } catch (IOException failed) {
      throw new IOException(file + " cannot be changed" + reason(failed), failed);
    }
  }
}
