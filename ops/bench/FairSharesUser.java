import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.Semaphore;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Acts as one user of the benchmark {@code fair-shares}. The process lasts for the whole benchmark,
 * so it stays warm. It uses only the public API, so it also runs with an earlier release's client.
 *
 * <p>It reads the commands {@code start}, {@code report} and {@code stop}, one on each line. It
 * answers each with the figures since the previous command, as one line of JSON. It exits if an
 * append fails, or if the file's length differs from the acknowledged bytes after a stop.
 */
public final class FairSharesUser {
  private final List<Appender> appenders = new ArrayList<>();
  private final Recorder latencies = new Recorder(3);
  private final byte[] record;
  private final int outstanding;
  private volatile boolean running;
  private long sent;
  private long reportedNanos = System.nanoTime();

  private FairSharesUser(int outstanding, int size) {
    this.outstanding = outstanding;
    this.record = new byte[size];
    new Random(1).nextBytes(record);
  }

  /** The arguments are MASTERS, TLS_DIR, PATH, WRITERS, OUTSTANDING and SIZE. */
  public static void main(String[] args) throws Exception {
    FairSharesUser user = new FairSharesUser(Integer.parseInt(args[4]), Integer.parseInt(args[5]));
    try (OnceFs fs = OnceFs.builder(args[0], Map.of("oncefs.tls.dir", args[1])).connect()) {
      for (int i = 0; i < Integer.parseInt(args[3]); i++) {
        user.appenders.add(fs.appender(args[2]).open());
      }
      user.runCommands(fs, args[2]);
    }
  }

  private void runCommands(OnceFs fs, String path) throws IOException, InterruptedException {
    Scanner commands = new Scanner(System.in, StandardCharsets.UTF_8);
    Thread sender = null;
    while (commands.hasNext()) {
      String command = commands.next();
      String figures = takeFigures();
      if (command.equals("start")) {
        running = true;
        sender = new Thread(this::appendUntilStopped);
        sender.start();
      } else if (command.equals("stop")) {
        running = false;
        sender.join();
        if (fs.length(path) != sent * record.length) {
          throw new IOException(path + " does not have exactly " + sent + " records");
        }
      }
      System.out.println(figures);
    }
  }

  private void appendUntilStopped() {
    Semaphore permits = new Semaphore(outstanding);
    try {
      while (running) {
        permits.acquire();
        long startNanos = System.nanoTime();
        appenders
            .get((int) (sent++ % appenders.size()))
            .appendAsync(record)
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    exit(failure);
                  }
                  latencies.recordValue(System.nanoTime() - startNanos);
                  permits.release();
                });
      }
      permits.acquire(outstanding);
    } catch (Exception failure) {
      exit(failure);
    }
  }

  private static void exit(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  private String takeFigures() {
    Histogram nanos = latencies.getIntervalHistogram();
    long now = System.nanoTime();
    double rate = nanos.getTotalCount() * 1e9 / (now - reportedNanos);
    reportedNanos = now;
    return String.format(
        Locale.ROOT,
        "{\"rate\":%.0f,\"megabytes\":%.1f,\"p50\":%.1f,\"p99\":%.1f}",
        rate,
        rate * record.length / 1e6,
        nanos.getValueAtPercentile(50) / 1e6,
        nanos.getValueAtPercentile(99) / 1e6);
  }
}
