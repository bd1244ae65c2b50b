package io.oncefs.client.nio;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.Identity;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts between modes and sets of permissions, and checks access against a mode. */
final class Modes {
  /** The permissions from the highest bit of a mode to the lowest. */
  private static final List<PosixFilePermission> BITS = List.of(PosixFilePermission.values());

  private static final int ANY_EXECUTE = 0b001_001_001;

  private Modes() {}

  static int of(Set<?> permissions) {
    return permissions.stream().mapToInt(each -> bit((PosixFilePermission) each)).sum();
  }

  static Set<PosixFilePermission> permissions(int mode) {
    return BITS.stream()
        .filter(each -> (mode & bit(each)) != 0)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static int bit(PosixFilePermission permission) {
    return 1 << (BITS.size() - 1 - BITS.indexOf(permission));
  }

  /** Returns the mode that the attributes ask for at creation, or null for the default. */
  static @Nullable Integer initial(FileAttribute<?>... attributes) {
    Integer mode = null;
    for (FileAttribute<?> each : attributes) {
      if (!each.name().equals("posix:permissions")) {
        throw new UnsupportedOperationException(
            "OnceFS cannot set " + each.name() + " at creation");
      }
      mode = of((Set<?>) each.value());
    }
    return mode;
  }

  /** Throws unless the path exists, and the caller has each kind of access to it. */
  static void checkAccess(ClusterPath path, List<AccessMode> wanted) throws IOException {
    FileInfo file = path.stat();
    if (wanted.isEmpty()) {
      return;
    }
    int granted = path.call((fs, at) -> granted(file, fs.permissions(at), fs.whoami()));
    for (AccessMode each : wanted) {
      boolean permitted =
          switch (each) {
            case READ -> (granted & 0b100) != 0;
            case WRITE -> (granted & 0b010) != 0 && !file.finished() && !file.inSnapshot();
            case EXECUTE -> (granted & 0b001) != 0;
          };
      if (!permitted) {
        throw new AccessDeniedException(path.toString(), null, "no " + each + " access");
      }
    }
  }

  /** Returns the caller's rights in the lowest three bits. */
  private static int granted(FileInfo file, FilePermissions stored, Identity caller) {
    if (caller.role().equals("admin")) {
      return file.directory() || (stored.mode() & ANY_EXECUTE) != 0 ? 0b111 : 0b110;
    }
    if (caller.user().equals(stored.owner())) {
      return stored.mode() >> 6;
    }
    return caller.groups().contains(stored.group()) ? stored.mode() >> 3 : stored.mode();
  }
}
