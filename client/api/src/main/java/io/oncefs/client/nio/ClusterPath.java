package io.oncefs.client.nio;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.flow.Interrupts;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path with the syntax of Unix. A relative path starts at the root. The masters check the names
 * when the path is used.
 */
final class ClusterPath implements Path {
  private final ClusterFileSystem fileSystem;
  private final boolean absolute;

  /** None is empty, so both the root and the empty path have no names. */
  private final List<String> names;

  /** An operation on the absolute, normalized form of a path. */
  interface Call<T> {
    T run(OnceFs fs, String path) throws IOException;
  }

  /** A {@link Call} without a result. */
  interface Action {
    void run(OnceFs fs, String path) throws IOException;
  }

  private ClusterPath(ClusterFileSystem fileSystem, boolean absolute, List<String> names) {
    this.fileSystem = fileSystem;
    this.absolute = absolute;
    this.names = List.copyOf(names);
  }

  static ClusterPath parse(ClusterFileSystem fileSystem, String text) {
    if (text.indexOf('\0') >= 0) {
      throw new InvalidPathException(text, "Nul character not allowed");
    }
    return new ClusterPath(
        fileSystem,
        text.startsWith("/"),
        Stream.of(text.split("/", -1)).filter(each -> !each.isEmpty()).toList());
  }

  static ClusterPath of(Path path) {
    if (Objects.requireNonNull(path, "path") instanceof ClusterPath own) {
      return own;
    }
    throw new ProviderMismatchException(path + " is not a path of OnceFS");
  }

  /** Runs an operation, and converts the client's exceptions. */
  <T> T call(Call<T> call) throws IOException {
    try {
      return Interrupts.deferDuring(() -> call.run(fileSystem.client(), clientPath()));
    } catch (OnceFsException failed) {
      throw Errors.convert(this, null, failed);
    }
  }

  void run(Action action) throws IOException {
    call((fs, path) -> {
      action.run(fs, path);
      return true;
    });
  }

  FileInfo stat() throws IOException {
    return call((fs, path) -> fs.stat(path));
  }

  /** Returns the path in the form that the client takes. */
  String clientPath() {
    return toAbsolutePath().normalize().toString();
  }

  private ClusterPath with(boolean isAbsolute, List<String> newNames) {
    return new ClusterPath(fileSystem, isAbsolute, newNames);
  }

  /** Returns the names as {@link Path} counts them: the empty path has one. */
  private List<String> elements() {
    return names.isEmpty() && !absolute ? List.of("") : names;
  }

  @Override
  public ClusterFileSystem getFileSystem() {
    return fileSystem;
  }

  @Override
  public boolean isAbsolute() {
    return absolute;
  }

  @Override
  public @Nullable Path getRoot() {
    return absolute ? with(true, List.of()) : null;
  }

  @Override
  public @Nullable Path getFileName() {
    return getNameCount() == 0 ? null : getName(getNameCount() - 1);
  }

  @Override
  public @Nullable Path getParent() {
    return names.size() < (absolute ? 1 : 2)
        ? null
        : with(absolute, names.subList(0, names.size() - 1));
  }

  @Override
  public int getNameCount() {
    return elements().size();
  }

  @Override
  public Path getName(int index) {
    return subpath(index, index + 1);
  }

  @Override
  public Path subpath(int begin, int end) {
    if (begin < 0 || end <= begin || end > getNameCount()) {
      throw new IllegalArgumentException(this + " has no names from " + begin + " to " + end);
    }
    return names.isEmpty() ? this : with(false, names.subList(begin, end));
  }

  @Override
  public boolean startsWith(Path other) {
    return fileSystem.equals(other.getFileSystem())
        && absolute == other.isAbsolute()
        && Collections.indexOfSubList(elements(), of(other).elements()) == 0;
  }

  @Override
  public boolean endsWith(Path other) {
    if (other.isAbsolute() || !fileSystem.equals(other.getFileSystem())) {
      return equals(other);
    }
    int start = getNameCount() - other.getNameCount();
    return start >= 0 && subpath(start, getNameCount()).equals(other);
  }

  @Override
  public ClusterPath normalize() {
    List<String> kept = new ArrayList<>();
    for (String name : names) {
      if (name.equals("..") && !kept.isEmpty() && !kept.get(kept.size() - 1).equals("..")) {
        kept.remove(kept.size() - 1);
      } else if (!name.equals(".") && !(name.equals("..") && absolute)) {
        kept.add(name);
      }
    }
    return with(absolute, kept);
  }

  @Override
  public Path resolve(Path other) {
    return other.isAbsolute()
        ? of(other)
        : with(absolute, Stream.concat(names.stream(), of(other).names.stream()).toList());
  }

  @Override
  public Path relativize(Path other) {
    List<String> from = normalize().names;
    List<String> to = of(other).normalize().names;
    int common = 0;
    while (common < from.size() && common < to.size() && from.get(common).equals(to.get(common))) {
      common++;
    }
    if (absolute != other.isAbsolute() || from.subList(common, from.size()).contains("..")) {
      throw new IllegalArgumentException("no relative path leads from " + this + " to " + other);
    }
    List<String> steps = new ArrayList<>(Collections.nCopies(from.size() - common, ".."));
    steps.addAll(to.subList(common, to.size()));
    return with(false, steps);
  }

  @Override
  public URI toUri() {
    try {
      return new URI(
          OnceFsFileSystemProvider.SCHEME,
          fileSystem.masters(),
          toAbsolutePath().toString(),
          null,
          null);
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public ClusterPath toAbsolutePath() {
    return with(true, names);
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    return parse(fileSystem, stat().path());
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw new ProviderMismatchException("OnceFS cannot watch directories");
  }

  @Override
  public int compareTo(Path other) {
    ClusterPath that = (ClusterPath) other;
    int order = fileSystem.masters().compareTo(that.fileSystem.masters());
    return order != 0 ? order : toString().compareTo(that.toString());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterPath that
        && fileSystem.equals(that.fileSystem)
        && absolute == that.absolute
        && names.equals(that.names);
  }

  @Override
  public int hashCode() {
    return Objects.hash(absolute, names);
  }

  @Override
  public String toString() {
    return (absolute ? "/" : "") + String.join("/", names);
  }
}
