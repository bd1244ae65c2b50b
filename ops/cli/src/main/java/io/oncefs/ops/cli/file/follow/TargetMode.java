package io.oncefs.ops.cli.file.follow;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.protocol.security.Permission;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the shipper's target from being more open than the logs in it. The logs need not exist when
 * the target is created, so it is narrowed before the first lines of a private log. A mode that a
 * user has chosen stays.
 */
final class TargetMode {
  /** The mode that a shipper has set, in octal. The target has another one only by choice. */
  private static final String ATTRIBUTE = "oncefs.shipped-mode";

  private static final int NEW_FILE = Permission.ofNew("", "", false).mode();

  private final Shipment shipment;

  /**
   * The bits that were dealt with, by the id of each target. A log that is opened after a rename
   * has another.
   */
  private final Map<Long, Integer> applied = new HashMap<>();

  TargetMode(Shipment shipment) {
    this.shipment = shipment;
  }

  /** Prepares a target for lines of a log that needs this umask. */
  void admit(long file, int umask) throws OnceFsException, InterruptedException {
    while ((umask & ~applied.getOrDefault(file, 0)) != 0) {
      try {
        narrow(file, umask);
        applied.merge(file, umask, (before, more) -> before | more);
      } catch (OnceFsException failed) {
        shipment.awaitRetry(failed);
      }
    }
  }

  private void narrow(long file, int umask) throws OnceFsException {
    OnceFs fs = shipment.fs();
    String path = fs.stat(file).path();
    int mode = fs.permissions(path).mode();
    if ((mode & umask) == 0) {
      return;
    }
    String outcome =
        "a log is private, but "
            + path
            + " keeps its mode "
            + Integer.toOctalString(mode)
            + ", which somebody has chosen";
    try {
      if (Arrays.equals(fs.attributes(path).getOrDefault(ATTRIBUTE, text(NEW_FILE)), text(mode))) {
        fs.chmod(path, mode & ~umask);
        // A reader's token for the open chunk would stay valid for the new lines.
        fs.seal(file);
        fs.setAttribute(path, ATTRIBUTE, text(mode & ~umask));
        outcome =
            "changed the mode of "
                + path
                + " to "
                + Integer.toOctalString(mode & ~umask)
                + ", because a log is private; oncefs chmod can share it";
      }
    } catch (PermissionDenied notOwner) {
      outcome = "a log is private, but " + path + " keeps the mode that its owner has chosen";
    }
    shipment.progress().accept(outcome);
  }

  private static byte[] text(int mode) {
    return Integer.toOctalString(mode).getBytes(StandardCharsets.US_ASCII);
  }
}
