package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFsException;
import java.util.Optional;

/**
 * A request that a command can do without. Masters of release 09ea0a7b reject requests that they do
 * not know as invalid.
 */
public interface OptionalRequest<T> {
  T send() throws OnceFsException;

  /** Returns the answer, or nothing if the masters reject the request as invalid. */
  static <T> Optional<T> attempt(OptionalRequest<T> request) throws OnceFsException {
    try {
      return Optional.of(request.send());
    } catch (InvalidArgument unknown) {
      return Optional.empty();
    }
  }
}
