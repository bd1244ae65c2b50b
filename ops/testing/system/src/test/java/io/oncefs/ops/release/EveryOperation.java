package io.oncefs.ops.release;

import io.oncefs.client.FileCondition;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Retention;
import io.oncefs.client.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Calls each operation of the client that needs no TLS, for {@code
 * ops/testing/compat/upgrade-check}. It prints their number, and fails on any exception.
 */
public final class EveryOperation {
  private static final byte[] BYTES = {1, 2, 3};

  private final OnceFs fs;
  private final String root;
  private int worked;

  private interface Operation {
    void on(String file) throws IOException;
  }

  private EveryOperation(OnceFs fs, String root) {
    this.fs = fs;
    this.root = root;
  }

  /** Takes the masters, and a directory that does not exist yet. */
  public static void main(String[] args) throws IOException {
    try (OnceFs fs = OnceFs.connect(args[0])) {
      EveryOperation calls = new EveryOperation(fs, args[1]);
      calls.run();
      System.out.println(calls.worked + " operations worked");
    }
  }

  private void run() throws IOException {
    fs.mkdirs(root);
    call(file -> fs.create(file + "-new"));
    call(file -> fs.newFile(file + "-new").attribute("a", BYTES).create());
    call(file -> fs.mkdir(file + "-new"));
    call(file -> fs.list(root));
    call(file -> fs.stat(fs.stat(file).id()));
    call(file -> fs.rename(file, file + "-new"));
    call(file -> fs.replace(file, file + "-new"));
    call(file -> fs.replace(file, other(file), FileCondition.ifId(fs.stat(file + "-other").id())));
    call(file -> fs.delete(file, false, FileCondition.ifId(fs.stat(file).id())));
    call(file -> {
      fs.delete(file, false);
      fs.deleted();
      fs.undelete(file);
      fs.delete(file, false);
      fs.emptyTrash(file);
    });
    call(fs::touch);
    call(file -> fs.truncate(file, 1));
    call(file -> fs.trim(file, 1));
    call(file -> fs.concat(file, List.of(other(file))));
    call(file -> fs.clone(file, file + "-new"));
    call(file -> fs.seal(fs.stat(file).id()));
    call(fs::finish);
    call(file -> fs.finish(file, BYTES));
    call(file -> {
      fs.createSnapshot(root, root + "-snapshot");
      fs.deleteSnapshot(root + "-snapshot");
    });
    call(file -> fs.snapshots());
    call(file -> fs.setRetention(file, Retention.ofBytes(1 << 20)));
    call(fs::clearRetention);
    call(fs::retention);
    call(file -> fs.setQuota(root, 10_000, QuotaInfo.UNLIMITED));
    call(file -> fs.clearQuota(root));
    call(file -> fs.quota(root));
    call(file -> fs.whoami());
    call(fs::permissions);
    call(file -> fs.chmod(file, 0644));
    call(file -> fs.chown(file, "alice", "staff"));
    call(file -> fs.setAttribute(file, "a", BYTES));
    call(file -> fs.removeAttribute(file, "a"));
    call(fs::attributes);
    call(file -> fs.setModifiedTime(file, 1));
    call(file -> fs.setReplication(file, 2, 0));
    call(file -> fs.locations(file, 0, 1));
    call(file -> {
      fs.appender(file).writer("w").open().close();
      fs.writers(file).list();
      fs.writers(file).fence("w");
      fs.writers(file).remove("w");
    });
    call(file -> {
      try (InputStream in = fs.open(file)) {
        in.readAllBytes();
      }
    });
    call(file -> {
      try (Transaction transaction = fs.transaction(file, 1)) {
        transaction.append(file, BYTES);
        fs.transactions().commit(transaction.prepare());
      }
    });
    call(file -> fs.transactions().list());
    call(file -> fs.transactions().lastSequence(file));
  }

  private String other(String file) throws IOException {
    fs.append(file + "-other", BYTES);
    return file + "-other";
  }

  private void call(Operation operation) throws IOException {
    String file = root + "/" + worked;
    fs.append(file, BYTES);
    operation.on(file);
    worked++;
  }
}
