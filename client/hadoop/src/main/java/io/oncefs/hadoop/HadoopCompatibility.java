package io.oncefs.hadoop;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.util.List;

/**
 * Lets {@link OnceFsFileSystem} load on Hadoop before 3.3.6, which has no {@code LeaseRecoverable}.
 * Hadoop loads all file systems together, so one that cannot be loaded breaks every scheme.
 *
 * <p>The jar cannot bring its own copy of that interface. Applications such as HBase would find it,
 * and then call HDFS through it.
 */
final class HadoopCompatibility {
  private static final int JAVA_17 = 61;
  private static final int CONSTANT_UTF8 = 1;
  private static final int CONSTANT_CLASS = 7;

  private static boolean prepared;

  private HadoopCompatibility() {}

  /**
   * Defines {@link LeaseRecovery} as an empty interface if necessary. Must run before that loads.
   */
  static synchronized void prepare() {
    if (!prepared && !hasLeaseRecoverable()) {
      try {
        String name = HadoopCompatibility.class.getPackageName() + ".LeaseRecovery";
        MethodHandles.lookup().defineClass(emptyInterface(name));
      } catch (IOException | IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    prepared = true;
  }

  private static boolean hasLeaseRecoverable() {
    try {
      Class.forName("org.apache.hadoop.fs.LeaseRecoverable");
      return true;
    } catch (ClassNotFoundException oldHadoop) {
      return false;
    }
  }

  /** Returns a class file, as section 4.1 of the Java Virtual Machine Specification defines it. */
  private static byte[] emptyInterface(String name) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(0xCAFEBABE);
    out.writeInt(JAVA_17);
    // The constant pool starts at 1. Entries 1 and 3 are names, and 2 and 4 are their classes.
    out.writeShort(5);
    int entry = 1;
    for (String each : List.of(name, Object.class.getName())) {
      out.writeByte(CONSTANT_UTF8);
      out.writeUTF(each.replace('.', '/'));
      out.writeByte(CONSTANT_CLASS);
      out.writeShort(entry);
      entry += 2;
    }
    out.writeShort(Modifier.INTERFACE | Modifier.ABSTRACT);
    // This class, its superclass, and no interfaces, fields, methods or attributes.
    for (int each : new int[] {2, 4, 0, 0, 0, 0}) {
      out.writeShort(each);
    }
    return bytes.toByteArray();
  }
}
