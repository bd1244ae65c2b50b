package io.oncefs.ops.bench;

import com.sun.nio.file.ExtendedOpenOption;
import io.oncefs.runtime.real.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The least that a durable replica does: a thread takes bytes from a socket on loopback, writes
 * them with one synced direct write, and answers with one byte. No framing, checksum or index.
 */
final class BareReplica implements Closeable {
  private static final int HUGE_PAGE_BYTES = 2 << 20;
  private static final long OVERWRITTEN_BYTES = 16 << 20;

  /** A file that grows begins anew at this size. */
  private static final long GROWN_BYTES_MAX = 1 << 30;

  private final Machine.Round round;
  private final SocketChannel caller;
  private final Thread thread;
  private final ByteBuffer request;
  private final ByteBuffer answer = ByteBuffer.allocateDirect(1);
  private volatile @Nullable Exception failure;

  /** Starts one. Its file in the directory is gone when it is closed, or the process ends. */
  BareReplica(Path directory, Machine.Round round) throws IOException {
    this.round = round;
    this.request = randomBytes(round.bytes());
    try (ServerSocketChannel port = ServerSocketChannel.open()) {
      port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      this.caller = SocketChannel.open(port.getLocalAddress());
      caller.setOption(StandardSocketOptions.TCP_NODELAY, true);
      SocketChannel accepted = port.accept();
      this.thread = Threads.start("bench-replica", () -> run(accepted, directory));
    }
  }

  /** Sends the bytes of one round. */
  void ask() throws IOException {
    caller.write(request.clear());
  }

  /** Returns when they are durable. */
  void awaitAnswer() throws IOException {
    if (!fill(caller, answer)) {
      throw new IOException("a replica has ended");
    }
  }

  private void run(SocketChannel socket, Path directory) {
    try (socket;
        FileChannel file = newFile(directory)) {
      serve(socket, file);
    } catch (IOException | UnsupportedOperationException failed) {
      failure = failed;
    }
  }

  private void serve(SocketChannel socket, FileChannel file) throws IOException {
    if (round.disk() == Machine.Disk.OVERWRITE) {
      ByteBuffer filling = randomBytes(HUGE_PAGE_BYTES);
      while (file.size() < OVERWRITTEN_BYTES) {
        file.write(filling.clear());
      }
    }
    ByteBuffer bytes = randomBytes(round.bytes());
    while (fill(socket, bytes)) {
      store(file, bytes.flip());
      socket.write(bytes.clear().limit(1));
    }
  }

  private void store(FileChannel file, ByteBuffer bytes) throws IOException {
    if (round.disk() == Machine.Disk.OVERWRITE && file.position() >= OVERWRITTEN_BYTES) {
      file.position(0);
    } else if (round.disk() == Machine.Disk.GROW && file.position() >= GROWN_BYTES_MAX) {
      file.truncate(0);
    }
    while (round.disk() != Machine.Disk.NONE && bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  private static FileChannel newFile(Path directory) throws IOException {
    Path path = Files.createTempFile(directory, "replica-", ".bench");
    try {
      return FileChannel.open(
          path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, ExtendedOpenOption.DIRECT);
    } finally {
      Files.delete(path);
    }
  }

  /** False if the other end has closed. */
  private static boolean fill(SocketChannel from, ByteBuffer to) throws IOException {
    to.clear();
    while (to.hasRemaining()) {
      if (from.read(to) < 0) {
        return false;
      }
    }
    return true;
  }

  /** In huge pages where there are any, as the buffers that a chunk store writes from. */
  private static ByteBuffer randomBytes(int count) {
    byte[] bytes = new byte[count];
    new SplittableRandom(count).nextBytes(bytes);
    return ByteBuffer.allocateDirect(count + 2 * HUGE_PAGE_BYTES)
        .alignedSlice(HUGE_PAGE_BYTES)
        .slice(0, count)
        .put(bytes);
  }

  /** Ends the thread, and throws what it has failed with. */
  @Override
  public void close() throws IOException {
    caller.close();
    try {
      thread.join();
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
    Exception failed = failure;
    if (failed != null) {
      throw new IOException("a replica's file fails: " + failed.getMessage(), failed);
    }
  }
}
