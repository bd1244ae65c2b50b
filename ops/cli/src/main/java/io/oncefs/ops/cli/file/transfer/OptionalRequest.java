package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.UpgradeRequired;
import java.util.Optional;

/** A request that a command can do without, so that it also works with older masters. */
public interface OptionalRequest<T> {
  T send() throws OnceFsException;

  /** Returns the answer, or nothing if the masters are too old or reject the request as invalid. */
  static <T> Optional<T> attempt(OptionalRequest<T> request) throws OnceFsException {
    try {
      return Optional.of(request.send());
    } catch (InvalidArgument | UpgradeRequired unsupported) {
      return Optional.empty();
    }
  }
}
