package io.oncefs.permissions;

import java.io.IOException;
import java.util.Set;

/** Carries out operations on a secure cluster through one of its entrances. */
public interface Driver {
  /** Returns the kinds of operations that the entrance has. */
  Set<Operation.Kind> kinds();

  /** Returns false if the operation was denied. Any other failure is thrown. */
  boolean attempt(Operation operation) throws IOException;

  /** Returns this driver, limited to one kind of operation. */
  default Driver only(Operation.Kind kind) {
    return new Driver() {
      @Override
      public Set<Operation.Kind> kinds() {
        return Set.of(kind);
      }

      @Override
      public boolean attempt(Operation operation) throws IOException {
        return Driver.this.attempt(operation);
      }
    };
  }

  /** A driver that also prepares and inspects the tree, as an administrator. */
  interface Administrator extends Driver {
    void setPermission(String path, String owner, String group, int mode) throws IOException;

    /** Returns the entries of a directory. */
    Set<Entry> list(String directory) throws IOException;

    /** Returns the path whose retention applies to a file, or an empty string. */
    default String retentionSource(String file) throws IOException {
      throw new UnsupportedOperationException();
    }
  }

  /** A file or directory. The mode is in octal, and a directory's length is 0. */
  record Entry(String path, String owner, String group, String mode, long length) {}
}
