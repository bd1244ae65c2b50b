package io.oncefs.ops.bench;

import io.oncefs.common.Checks;
import io.oncefs.ops.cluster.JavaCommand;
import io.oncefs.ops.cluster.ServerEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A server environment that puts extra classes first on the class path. */
record PatchedEnvironment(ServerEnvironment delegate, Path classes) implements ServerEnvironment {
  @Override
  public List<String> masters() {
    return delegate.masters();
  }

  @Override
  public List<String> chunkservers() {
    return delegate.chunkservers();
  }

  @Override
  public void prepareDirectory(String server, Path data) throws IOException, InterruptedException {
    delegate.prepareDirectory(server, data);
  }

  @Override
  public List<String> settings(String server) {
    return delegate.settings(server);
  }

  @Override
  public String flags(String server) {
    return delegate.flags(server);
  }

  @Override
  public List<String> command(String server, List<String> start) {
    Checks.invariant(
        JavaCommand.isInstalled(), "only the launcher puts classes in front of others");
    List<String> patched = new ArrayList<>(List.of("env", "ONCEFS_CLASSPATH=" + classes));
    patched.addAll(start);
    return delegate.command(server, patched);
  }
}
