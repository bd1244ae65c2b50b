package io.oncefs.client.nio;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.oncefs.client.OnceFs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code java.nio.file} provider for {@code oncefs://MASTERS/PATH}, where the masters are
 * separated by commas. ops/docs/nio.md lists what it refuses.
 *
 * <pre>{@code
 * Path log = Path.of(URI.create("oncefs://m1:9640,m2:9640,m3:9640/logs/app.log"));
 * Files.writeString(log, "hello\n", CREATE, APPEND);
 * }</pre>
 *
 * <p>A JVM has one open file system for each authority, and each has its own client.
 */
public final class OnceFsFileSystemProvider extends FileSystemProvider {
  static final String SCHEME = "oncefs";

  /** Leaves room for providers that wrap this one. */
  private static final int CALLERS_MAX = 8;

  private final Map<String, ClusterFileSystem> fileSystems = new ConcurrentHashMap<>();

  /**
   * Creates the provider. The JDK does so in applications that never use it, so it starts nothing.
   */
  public OnceFsFileSystemProvider() {}

  @Override
  public String getScheme() {
    return SCHEME;
  }

  /**
   * Creates a file system, which starts its client with the first operation.
   *
   * @param env the settings, as for {@link OnceFs#builder(String, Map)}
   */
  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> env) {
    Map<String, String> settings = new HashMap<>();
    env.forEach((key, value) -> settings.put(key, String.valueOf(value)));
    ClusterFileSystem created = new ClusterFileSystem(this, masters(uri), settings);
    if (fileSystems.putIfAbsent(masters(uri), created) != null) {
      throw new FileSystemAlreadyExistsException(uri.toString());
    }
    return created;
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    FileSystem found = fileSystems.get(masters(uri));
    if (found == null) {
      throw new FileSystemNotFoundException(uri.toString());
    }
    return found;
  }

  /** Returns a path, and creates its file system with the default settings if there is none. */
  @Override
  public Path getPath(URI uri) {
    return fileSystems
        .computeIfAbsent(masters(uri), masters -> new ClusterFileSystem(this, masters, Map.of()))
        .getPath("/", uri.getPath());
  }

  private static String masters(URI uri) {
    if (!SCHEME.equalsIgnoreCase(uri.getScheme())
        || uri.getAuthority() == null
        || uri.getQuery() != null
        || uri.getFragment() != null) {
      throw new IllegalArgumentException("expected oncefs://MASTERS/PATH, but got " + uri);
    }
    return uri.getAuthority();
  }

  void onClosed(ClusterFileSystem closed) {
    fileSystems.remove(closed.masters(), closed);
  }

  @Override
  public InputStream newInputStream(Path path, OpenOption... options) throws IOException {
    if (OpenOptions.of(Set.copyOf(List.of(options))).write()) {
      throw new UnsupportedOperationException("an input stream cannot write to " + path);
    }
    return ClusterPath.of(path).call(OnceFs::open);
  }

  @Override
  public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
    Set<OpenOption> all =
        new HashSet<>(options.length == 0 ? List.of(CREATE, TRUNCATE_EXISTING) : List.of(options));
    if (all.contains(READ)) {
      throw new IllegalArgumentException("an output stream cannot read " + path);
    }
    all.add(WRITE);
    return WriteChannel.open(ClusterPath.of(path), OpenOptions.of(all), null)
        .outputStream(isCalledByFilesWrite());
  }

  /**
   * Whether {@link Files#write} is opening a stream. It passes its bytes on in pieces of 8 KiB,
   * between which other writers must not append. No option tells it from a stream that stays open,
   * whose writes must not wait for later ones.
   */
  private static boolean isCalledByFilesWrite() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .limit(CALLERS_MAX)
                .anyMatch(each ->
                    each.getClassName().equals(Files.class.getName())
                        && each.getMethodName().equals("write")));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    OpenOptions parsed = OpenOptions.of(options);
    Integer mode = Modes.initial(attributes);
    ClusterPath file = ClusterPath.of(path);
    return parsed.write() ? WriteChannel.open(file, parsed, mode) : file.call(OnceFs::channel);
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) {
    throw new UnsupportedOperationException("OnceFS has no FileChannel; use Files.newByteChannel");
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    return new PagedDirectoryStream(ClusterPath.of(directory), filter);
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    Integer mode = Modes.initial(attributes);
    ClusterPath.of(directory)
        .run((fs, at) -> {
          if (mode == null) {
            fs.mkdir(at);
          } else {
            fs.mkdir(at, mode);
          }
        });
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) {
    throw new UnsupportedOperationException("OnceFS has no symbolic links");
  }

  @Override
  public void createLink(Path link, Path existing) {
    throw new UnsupportedOperationException("OnceFS has no hard links");
  }

  @Override
  public Path readSymbolicLink(Path link) throws IOException {
    checkAccess(link);
    throw new NotLinkException(link.toString());
  }

  @Override
  public void delete(Path path) throws IOException {
    ClusterPath.of(path).run((fs, at) -> fs.delete(at, false));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    Transfer transfer =
        new Transfer(ClusterPath.of(source), ClusterPath.of(target), List.of(options));
    ClusterPath.of(source).run((fs, at) -> transfer.copy());
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Transfer transfer =
        new Transfer(ClusterPath.of(source), ClusterPath.of(target), List.of(options));
    ClusterPath.of(source).run((fs, at) -> transfer.move());
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    return path.equals(other)
        || (path.getFileSystem().equals(other.getFileSystem())
            && ClusterPath.of(path).stat().id() == ClusterPath.of(other).stat().id());
  }

  @Override
  public boolean isHidden(Path path) {
    Path name = path.getFileName();
    return name != null && name.toString().startsWith(".");
  }

  @Override
  public FileStore getFileStore(Path path) {
    throw new UnsupportedOperationException("OnceFS has no FileStore; use `oncefs df`");
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    Modes.checkAccess(ClusterPath.of(path), List.of(modes));
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    String name = AttributeView.NAMES.get(type);
    return name == null ? null : type.cast(new AttributeView(ClusterPath.of(path), name));
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type == BasicFileAttributes.class) {
      return type.cast(new Attributes(ClusterPath.of(path).stat()));
    }
    if (type == PosixFileAttributes.class) {
      return type.cast(Attributes.Posix.read(ClusterPath.of(path)));
    }
    throw new UnsupportedOperationException("OnceFS has no " + type.getSimpleName());
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return AttributeView.named(ClusterPath.of(path), names)
        .read(names.substring(names.indexOf(':') + 1));
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    AttributeView.named(ClusterPath.of(path), name)
        .set(name.substring(name.indexOf(':') + 1), value);
  }
}
